// Tests the table of the kinds of problems, and that each kind is found where it applies.
#include <functional>
#include <set>

#include <gmock/gmock.h>

#include "core/api/overview/problem.hpp"
#include "core/keyring/items.hpp"
#include "core/keyring/root_keys.hpp"
#include "core/model/event_details.hpp"
#include "core/state/gates.hpp"
#include "tests/core/api/fixture.hpp"

namespace core::api::tests {
namespace {

std::string source_text(const std::string& path) {
  std::stringstream text;
  text << std::ifstream(::tests::source_dir() + '/' + path).rdbuf();
  return text.str();
}

TEST(ProblemKinds, EachRowCanBeWordedAndIsInTheManual) {
  const std::string manual = source_text("docs/operating/problems.md");
  std::set<std::string_view> keys;
  for (const model::ProblemKindRow& row : model::problem_kinds::rows) {
    EXPECT_TRUE(keys.insert(row.key).second) << row.key;
    EXPECT_TRUE(manual.contains('`' + std::string(row.name()) + '`')) << row.key;
    const Problem problem = machine_problem(model::ProblemKind(row), "m{1}", "a fact", "");
    EXPECT_FALSE(problem.title.empty()) << row.key;
    EXPECT_EQ(problem.cause.contains("m{1}"), row.cause.contains("{0}")) << row.key;
  }
}

TEST(ProblemKinds, EachWarningOfAMachineHasARow) {
  for (const std::string_view key : model::machine_warning::all) {
    const bool is_expiry = key == model::machine_warning::certificate_ends || key == model::machine_warning::ca_ends;
    EXPECT_EQ(std::ranges::count(model::problem_kinds::rows, key, &model::ProblemKindRow::warning), is_expiry ? 0 : 1)
        << key;
  }
}

/// A server with one node, and the steps that get it into trouble.
class Troubles : public Api {
 public:
  using Run = model::TaskRunState;

  Troubles() {
    change_node([](model::Node&) {});
  }
  using Api::apply, Api::now, Api::view, Api::write;

  std::set<std::string> kinds() {
    struct : TestView {
      std::vector<std::string> unheard;
      bool two_voters = false;
      std::vector<std::string> unheard_nodes() const override { return unheard; }
      bool has_two_voters() const override { return two_voters; }
    } leader;
    leader.held = view.held;
    leader.troubled = view.troubled;
    leader.unheard = unheard;
    leader.two_voters = two_voters;
    const Answer answer =
        answer_of(route(leader, {"GET", "/v1/overview", {}, "", false}, now, now.instant, false, rng), "");
    const boost::json::value overview = boost::json::parse(answer.body);
    std::set<std::string> out;
    for (const auto& one : overview.at("Problems").as_array()) out.emplace(one.at("Kind").as_string());
    return out;
  }

  void change_node(const std::function<void(model::Node&)>& change) {
    model::Node node;
    node.id = node_id;
    node.name = "n";
    node.status = model::NodeStatus::ready;
    change(node);
    EXPECT_EQ(apply(state::RegisterNode{node, {}, now.wall}).error, "");
  }
  void warn(std::string_view key, const std::string& value) {
    change_node([&](model::Node& node) {
      node.attributes[std::string(model::machine_warning::attribute_prefix).append(key)] = value;
    });
  }
  void expire(const char* key, Duration left) { warn(key, std::to_string((now.wall + left).unix_ns / std::nano::den)); }

  /// The arguments are members of the job and of its group, each with a comma.
  void add_job(const std::string& of_job = "", const std::string& of_group = "") {
    const Answer answer = write(
        "PUT", "/v1/jobs",
        R"({"Job": {"ID": "app", )" + of_job + R"("TaskGroups": [{"Name": "g", )" + of_group +
            R"("Tasks": [{"Name": "t", "Driver": "raw_exec"}, {"Name": "init", "Driver": "raw_exec", "Lifecycle": {"Hook": "prestart"}}]}]}})");
    ASSERT_EQ(answer.status, 200) << answer.body;
    eval_id = boost::json::parse(answer.body).at("EvalID").as_string();
  }
  void end_eval() {
    model::Evaluation eval = *view.held.eval(eval_id);
    eval.status = model::EvalStatus::complete;
    apply(state::UpdateEvals{{eval}, now.wall});
  }
  std::string dispatch() {
    return std::string(
        boost::json::parse(write("PUT", "/v1/job/app/dispatch", "{}").body).at("DispatchedJobID").as_string());
  }

  model::Allocation place(const std::string& job = "app", std::shared_ptr<const model::Deployment> deployment = {}) {
    if (view.held.job("default", job) == nullptr) add_job();
    model::Allocation alloc;
    alloc.id = rng.uuid();
    alloc.namespace_ = "default";
    alloc.name = job + ".g[0]";
    alloc.job_id = job;
    alloc.task_group = "g";
    alloc.node_id = node_id;
    if (deployment != nullptr) alloc.deployment_id = deployment->id;
    EXPECT_EQ(apply(state::ApplyPlanResult{.job = view.held.job("default", job),
                                           .placements = {alloc},
                                           .time = now.wall,
                                           .deployment = std::move(deployment)})
                  .error,
              "");
    return alloc;
  }
  /// Reports the task "t" with events of these types. The last one gets the details.
  void report(model::Allocation alloc, Run run, const std::vector<std::string>& types, std::uint64_t restarts = 0,
              const std::map<std::string, std::string>& details = {}) {
    model::TaskState task;
    task.state = run;
    task.failed = run == Run::dead;
    task.restarts = restarts;
    if (run != Run::pending) task.started_at = now.wall;
    std::vector<model::TaskEvent> events(types.size());
    for (std::size_t at = 0; at < types.size(); ++at) {
      events[at].type = types[at];
      events[at].time = now.wall.unix_ns;
      events[at].exit_code = 1;
    }
    for (const auto& [key, value] : details) events.back().details[key] = value;
    task.events = std::move(events);
    alloc.task_states["t"] = std::move(task);
    alloc.client_status = run == Run::dead      ? model::ClientStatus::failed
                          : run == Run::running ? model::ClientStatus::running
                                                : model::ClientStatus::pending;
    EXPECT_EQ(apply(state::UpdateAllocsFromClient{{alloc}, {}, now.wall}).error, "");
  }
  void find(const char* key) {
    report(place(), Run::running, {"Started", "Driver"}, 0, {{key, "x"}, {model::event_detail::stays_empty, "true"}});
  }
  model::Allocation deploy(model::DeploymentStatus status, model::DeploymentState group = {}) {
    add_job();
    return place("app", std::make_shared<model::Deployment>(
                            model::Deployment{.id = rng.uuid(),
                                              .namespace_ = "default",
                                              .job_id = "app",
                                              .job_create_index = view.held.job("default", "app")->create_index,
                                              .task_groups = {{"g", std::move(group)}},
                                              .status = status}));
  }
  void move_gate(const std::string& job, model::GateStage stage) {
    if (const auto gate = state::gate_of(view.held, *view.held.job("default", job)))
      apply(state::ChangeGates{{{"default", job, gate->modify_index, stage}}, now.wall});
  }
  void manage(Duration certificate_life = 24h) {
    apply(state::SetClusterTrust{{.authorities = {{}}, .region = "global", .certificate_ttl = 24h}});
    apply(
        state::AddMember{{.key_id = "s", .name = "s", .server = true, .expiration_time = now.wall + certificate_life}});
  }
  /// Runs a healthy job whose host name has a certificate with these items, and a route without servers.
  void publish(const keyring::Items& certificate) {
    apply(keyring::rotation(view.held, keyring::make_root_key("secret", "key", now.wall), false, now.wall));
    write("PUT", "/v1/namespace", R"({"Name": "nomad-ingress"})");
    add_job(R"("Namespace": "nomad-ingress", "ID": "ingress",)");
    for (const auto& [path, items] : std::map<std::string, keyring::Items>{{"settings", {{"email", "x"}}},
                                                                           {"hosts/x_test", {{"namespace", "default"}}},
                                                                           {"certificates/x_test", certificate}}) {
      state::ChangeVariable change{model::VariableChange::set, {}, now.wall};
      change.variable.namespace_ = "nomad-ingress";
      change.variable.path = path;
      keyring::seal_items(view.held, items, rng, change.variable);
      apply(change);
    }
    add_job("", R"("Networks": [{"DynamicPorts": [{"Label": "p"}]}],
                   "Services": [{"Name": "web", "Provider": "nomad", "PortLabel": "p", "Tags": ["ingress.host=x.test"]}],)");
    report(place(), Run::running, {"Started"});
    end_eval();
  }
  void wait(Duration time) { now.wall = now.wall + time; }

  const std::string node_id = rng.uuid();
  std::string eval_id;
  std::vector<std::string> unheard;
  bool two_voters = false;

 private:
  void TestBody() override {}
};

std::map<std::string_view, std::function<void(Troubles&)>> troubles() {
  using enum model::TaskRunState;
  using Status = model::DeploymentStatus;
  namespace detail = model::event_detail;
  namespace warning = model::machine_warning;
  static constexpr const char* depends = R"("Dependencies": {"Jobs": [{"Name": "other"}]},)";
  return {
      {"start-failure", [](Troubles& t) { t.report(t.place(), pending, {"Driver Failure"}); }},
      {"template-blocked", [](Troubles& t) { t.report(t.place(), pending, {"Template"}); }},
      {"task-failed", [](Troubles& t) { t.report(t.place(), dead, {"Started", "Terminated"}); }},
      {"crash-loop", [](Troubles& t) { t.report(t.place(), pending, {"Started", "Terminated"}, 2); }},
      {"restarts",
       [](Troubles& t) { t.report(t.place(), running, {"Started", "Terminated", "Restarting", "Started"}, 1); }},
      {"prestart-waiting",
       [](Troubles& t) {
         model::Allocation alloc = t.place();
         alloc.task_states["init"].state = running;
         alloc.task_states["init"].started_at = t.now.wall;
         t.report(alloc, pending, {"Received"});
         t.wait(2min);
       }},
      {"slow-start", [](Troubles& t) { t.place(), t.wait(11min); }},
      {"stalled", [](Troubles& t) { t.place(), t.wait(2min); }},
      {"engine-unreachable", [](Troubles& t) { t.find(detail::engine_unreachable); }},
      {"secret-missing", [](Troubles& t) { t.find(detail::missing_secret); }},
      {"mount-missing", [](Troubles& t) { t.find(detail::missing_mount); }},
      {"image-unhealthy", [](Troubles& t) { t.find(detail::unhealthy_image); }},
      {"unhealthy",
       [](Troubles& t) {
         model::Allocation alloc = t.deploy(Status::running);
         alloc.deployment_status.emplace().healthy = false;
         t.report(alloc, running, {"Started"});
       }},
      {"node-unreachable",
       [](Troubles& t) {
         t.report(t.place(), running, {"Started"});
         t.apply(state::UpdateNodeStatus{t.node_id, model::NodeStatus::down, {}, {}, t.now.wall});
       }},
      {"service-ended",
       [](Troubles& t) {
         model::Allocation alloc = t.place();
         t.end_eval();
         alloc.client_status = model::ClientStatus::complete;
         t.apply(state::UpdateAllocsFromClient{{alloc}, {}, t.now.wall});
       }},
      {"scheduling-failed",
       [](Troubles& t) {
         t.add_job();
         model::Evaluation retry = *t.view.held.eval(t.eval_id);
         retry.previous_eval = std::exchange(retry.id, t.node_id);
         retry.triggered_by = model::EvalTrigger::failed_follow_up;
         t.apply(state::UpdateEvals{{retry}, t.now.wall});
       }},
      {"service-unregistered",
       [](Troubles& t) {
         t.add_job("", R"("Services": [{"Name": "web"}],)");
         t.report(t.place(), running, {"Started"});
       }},
      {"host-unserved", [](Troubles& t) { t.publish({{"renews", "4000000000"}}), t.wait(2min); }},
      {"host-certificate", [](Troubles& t) { t.publish({{"renews", "1"}, {"expires", "2"}}); }},
      {"deployment-failed", [](Troubles& t) { t.deploy(Status::failed); }},
      {"deployment-paused", [](Troubles& t) { t.deploy(Status::paused); }},
      {"needs-promotion", [](Troubles& t) { t.deploy(Status::running, {.desired_canaries = 1, .healthy_allocs = 1}); }},
      {"held", [](Troubles& t) { t.add_job(), t.write("PUT", "/v1/job/app/hold"); }},
      {"run-timed-out",
       [](Troubles& t) {
         t.add_job(R"("Type": "batch",)", R"("MaxRunDuration": 60000000000,)");
         model::Allocation alloc = t.place();
         alloc.client_status = model::ClientStatus::complete;
         alloc.task_states["t"].timed_out = true;
         t.apply(state::UpdateAllocsFromClient{{alloc}, {}, t.now.wall});
       }},
      {"line-stalled",
       [](Troubles& t) {
         t.add_job(R"("Type": "batch", "ParameterizedJob": {"MaxConcurrent": 1},)");
         const std::string first = t.dispatch();
         t.move_gate(first, model::GateStage::open);
         t.report(t.place(first), running, {"Started"});
         t.dispatch();
         t.wait(2h);
       }},
      {"dependency-failed", [](Troubles& t) { t.add_job(depends), t.move_gate("app", model::GateStage::failed); }},
      {"dependency-missing", [](Troubles& t) { t.add_job(depends), t.wait(1min); }},
      {"node-down",
       [](Troubles& t) { t.apply(state::UpdateNodeStatus{t.node_id, model::NodeStatus::down, {}, {}, t.now.wall}); }},
      {"node-disconnected",
       [](Troubles& t) {
         t.apply(state::UpdateNodeStatus{t.node_id, model::NodeStatus::disconnected, {}, {}, t.now.wall});
       }},
      {"node-silent", [](Troubles& t) { t.unheard = {t.node_id}; }},
      {"node-impaired", [](Troubles& t) { t.change_node([](model::Node& node) { node.impairment = "disk full"; }); }},
      {"plugin-unhealthy",
       [](Troubles& t) { t.change_node([](model::Node& node) { node.drivers["docker"].detected = true; }); }},
      {"server-failed", [](Troubles& t) { t.view.troubled = {{"s", ""}}; }},
      {"server-impaired", [](Troubles& t) { t.view.troubled = {{"s", "disk full"}}; }},
      {"scheduling-paused",
       [](Troubles& t) { t.write("PUT", "/v1/operator/scheduler/configuration", R"({"PauseEvalBroker": true})"); }},
      {"certificate-expiring", [](Troubles& t) { t.expire(warning::certificate_ends, 1h); }},
      {"certificate-expired", [](Troubles& t) { t.expire(warning::certificate_ends, -1h); }},
      {"ca-expiring", [](Troubles& t) { t.expire(warning::ca_ends, 1h); }},
      {"ca-expired", [](Troubles& t) { t.expire(warning::ca_ends, -1h); }},
      {"two-voters", [](Troubles& t) { t.manage(), t.two_voters = true; }},
      {"renewal-failed", [](Troubles& t) { t.manage(1h); }},
      {"removal-unfinished",
       [](Troubles& t) {
         t.manage();
         t.apply(state::RemoveMember{"s", true});
         t.view.troubled = {{.name = "s.global", .is_working = true, .is_peer = false}};
       }},
  };
}

// The kinds whose situations other tests build.
const std::map<std::string_view, std::string> tested_in{
    {"unplaced", "tests/e2e/scheduling/lines_test.py"},
    {"check-failing", "tests/e2e/networking/serving_test.py"},
    {"drain-blocked", "tests/e2e/diagnosis/waits_test.py"},
    {"reverted", "tests/e2e/diagnosis/problems_test.py"},
    {"run-cut-off", "tests/e2e/scheduling/lines_test.py"},
    {"run-overdue", "tests/e2e/scheduling/lines_test.py"},
    {"agent-stopped", "tests/core/agent/presence_test.cpp"},
    {"member-without-node", "tests/core/api/members_test.cpp"},
    {"server-not-peer", "tests/core/api/members_test.cpp"},
    {"host-invalid", "tests/e2e/networking/ingress_test.py"},
    {"host-taken", "tests/e2e/networking/ingress_test.py"},
    {"ingress-disabled", "tests/e2e/networking/ingress_test.py"},
    {"ingress-package", "tests/e2e/networking/ingress_test.py"},
    {"run-failed", "tests/e2e/diagnosis/tested_causes_test.py"},
};

TEST(ProblemKinds, EachKindIsFound) {
  const auto steps = troubles();
  for (const model::ProblemKindRow& row : model::problem_kinds::rows) {
    SCOPED_TRACE(row.key);
    if (const auto other = tested_in.find(row.name()); other != tested_in.end()) {
      EXPECT_TRUE(source_text(other->second).contains('"' + std::string(row.name()) + '"'));
      continue;
    }
    Troubles cluster;
    EXPECT_EQ(cluster.kinds(), std::set<std::string>());
    if (!row.warning.empty())
      cluster.warn(row.warning, "x");
    else if (const auto found = steps.find(row.name()); found != steps.end())
      found->second(cluster);
    EXPECT_THAT(cluster.kinds(), testing::Contains(row.name()));
  }
}

}  // namespace
}  // namespace core::api::tests
