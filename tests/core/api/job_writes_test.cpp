// Tests each job admission rule against each route that writes or validates a job, and against the leader's own writes:
// timed periodic launches and rollbacks of failed deployments. No rule blocks those, because their jobs were admitted
// earlier.
#include <array>
#include <functional>
#include <string_view>

#include "core/server/leader/deployments.hpp"
#include "core/server/leader/launches.hpp"
#include "tests/core/api/fixture.hpp"
#include "tests/core/server/duty_bench.hpp"

namespace core::api::tests {
namespace {

class JobWrites : public Api {
 protected:
  struct Way {
    std::string target;
    boost::json::object body;
  };
  struct Rule {
    std::string_view words;  // text of the error or warning
    std::function<void()> enact;
    // One for each of ways(), then for a timed launch and an auto-revert: 'R' refused, 'W' warned, '-' neither.
    std::string_view outcomes;
  };

  static boost::json::object job_named(const std::string& id, const std::string& type, int count = 1) {
    const boost::json::object task{{"Name", "t"},
                                   {"Driver", "raw_exec"},
                                   {"Config", {{"command", "/bin/true"}}},
                                   {"Resources", {{"MemoryMB", 16}, {"MemoryMaxMB", 64}}}};
    const boost::json::object group{{"Name", "g"}, {"Count", count}, {"Tasks", boost::json::array{task}}};
    return {{"ID", id}, {"Type", type}, {"NodePool", "lab"}, {"TaskGroups", boost::json::array{group}}};
  }
  static std::array<Way, 7> ways() {
    const boost::json::object with_job{{"Job", job_named("job", "sysbatch", 3)}};
    return {{{"/v1/jobs", with_job},
             {"/v1/job/job/plan", with_job},
             {"/v1/validate/job", with_job},
             {"/v1/job/job/revert", {{"JobID", "job"}, {"JobVersion", 0}}},
             {"/v1/job/job/scale", {{"Count", 3}, {"Target", {{"Group", "g"}}}}},
             {"/v1/job/parent/dispatch", {}},
             {"/v1/job/timed/periodic/force", {}}}};
  }

  void put(const std::string& target, const boost::json::object& body) {
    const Answer answer = write("PUT", target, boost::json::serialize(body));
    ASSERT_EQ(answer.status, 200) << target << ": " << answer.body;
  }
  void SetUp() override {
    put("/v1/node/pools", {{"Name", "lab"}});
    put("/v1/jobs", {{"Job", job_named("job", "sysbatch", 3)}});
    put("/v1/jobs", {{"Job", job_named("job", "sysbatch")}});
    boost::json::object parent = job_named("parent", "batch");
    parent["ParameterizedJob"] = boost::json::object{};
    put("/v1/jobs", {{"Job", parent}});
    boost::json::object timed = job_named("timed", "batch");
    timed["Periodic"] = {{"Enabled", true}, {"SpecType", "cron"}, {"Specs", boost::json::array{"@daily"}}};
    put("/v1/jobs", {{"Job", timed}});
    start_deployment();
  }

  // Gives the job "web" a stable version 0, and a deployment of version 1 that has no node to run on.
  void start_deployment() {
    boost::json::object web = job_named("web", "service");
    web["Update"] = {{"MaxParallel", 1}, {"AutoRevert", true}};
    put("/v1/jobs", {{"Job", web}});
    put("/v1/job/web/stable", {{"JobID", "web"}, {"JobVersion", 0}, {"Stable", true}});
    web["Meta"] = boost::json::object{{"release", "bad"}};
    put("/v1/jobs", {{"Job", web}});
    ::tests::World world{.state = view.held, .now = now.wall, .index = index};
    world.process(world.new_eval("web", model::EvalTrigger::job_register));
    view.held = world.state;
    index = world.index;
  }

  // Returns the state after a leader has run the duty for a day.
  template <class Duty>
  state::State after_a_day_of() const {
    ::tests::DutyBench<Duty> bench;
    bench.world = {.state = view.held, .rng = Rng{8}, .now = now.wall, .index = index};
    bench.begin();
    for (int hour = 0; hour < 24; ++hour) {
      bench.wait(1h);
      bench.commit();
    }
    return bench.world.state;
  }
  char outcome_of_timed_launch() const {
    return after_a_day_of<server::Launches>().job_count() == view.held.job_count() + 1 ? '-' : 'R';
  }
  char outcome_of_auto_revert() const {
    const auto web = after_a_day_of<server::Deployments>().job("default", "web");
    return web->version == 2 && web->meta.empty() ? '-' : 'R';
  }

  char outcome_of(const Way& way, std::string_view words) {
    const Answer answer = write("PUT", way.target, boost::json::serialize(way.body));
    if (answer.status != 200) return answer.body.contains(words) ? 'R' : '?';
    const boost::json::object said = boost::json::parse(answer.body).as_object();
    const auto says = [&](std::string_view key) {
      return said.contains(key) && std::string_view(said.at(key).as_string()).contains(words);
    };
    if (says("Error")) return 'R';
    return says("Warnings") ? 'W' : '-';
  }
};

TEST_F(JobWrites, EachRuleHoldsOnEachWay) {
  const auto configure = [this](const char* key, bool value) {
    return [this, key, value] { put("/v1/operator/scheduler/configuration", {{key, value}}); };
  };
  const auto restrict_namespace = [this](const char* block, const char* key, const char* name) {
    return [this, block, key, name] {
      put("/v1/namespace/default",
          {{"Name", "default"}, {block, boost::json::object{{key, boost::json::array{name}}}}});
    };
  };
  const auto limit_the_pool = [this] {
    put("/v1/node/pools", {{"Name", "lab"}, {"SchedulerConfiguration", {{"MemoryOversubscriptionEnabled", false}}}});
  };
  const std::vector<Rule> rules{
      {"are disabled", configure("RejectJobRegistration", true), "R--RRR---"},
      {"raw_exec", restrict_namespace("Capabilities", "DisabledTaskDrivers", "raw_exec"), "RRRR-----"},
      {"lab", restrict_namespace("NodePoolConfiguration", "Denied", "lab"), "RRRR-----"},
      {"oversubscription", configure("MemoryOversubscriptionEnabled", false), "WWWW-----"},
      {"oversubscription", limit_the_pool, "WWWW-----"},
      {"oversubscription", [] {}, "---------"},
      {"count = 3 has no effect", [] {}, "WWWWW----"}};
  const state::State at_first = view.held;
  for (const Rule& rule : rules) {
    std::string outcomes;
    for (const Way& way : ways()) {
      view.held = at_first;
      rule.enact();
      outcomes += outcome_of(way, rule.words);
    }
    view.held = at_first;
    rule.enact();
    outcomes += outcome_of_timed_launch();
    outcomes += outcome_of_auto_revert();
    EXPECT_EQ(outcomes, rule.outcomes) << rule.words;
  }
}

}  // namespace
}  // namespace core::api::tests
