// The table of rules, its page in the manual, and where the job rules apply.
#include <algorithm>
#include <fstream>
#include <map>
#include <string>

#include <gtest/gtest.h>

#include "simulator/package/released/retired_checkers.hpp"
#include "simulator/rules/table.hpp"
#include "simulator/rules/watch/promise_watch.hpp"
#include "tests/simulator/made_up_server.hpp"
#include "tests/simulator/scenario_files.hpp"

namespace simulator::checkers {
namespace {

// Maps each rule in the manual to its text, without the markup of links.
std::map<std::string, std::string> documented_rules() {
  std::map<std::string, std::string> out;
  std::ifstream page(tests::source_dir() + "/docs/reference/rules.md");
  for (std::string line; std::getline(page, line);) {
    if (!line.starts_with("| ") || line[2] < 'A' || line[2] > 'Z') continue;
    for (std::size_t at = line.find("]("); at != std::string::npos; at = line.find("]("))
      line.erase(at, line.find(')', at) + 1 - at);
    std::erase(line, '[');
    out[line.substr(2, line.find(" |") - 2)] += line;
  }
  return out;
}

RunResult result_of_text(const std::string& text, Visitor* visitor = nullptr) {
  RunOptions options;
  options.visitor = visitor;
  return run_once(read_scenario(scenario_path("made-up"), text).value(), options);
}

TEST(RuleTable, MatchesTheManual) {
  auto documented = documented_rules();
  for (const RuleRow& row : all_rules())
    EXPECT_TRUE(documented[std::string(row.name)].contains(row.sentence)) << row.name << ": " << row.sentence;
  for (const auto& [name, text] : documented) EXPECT_EQ(std::ranges::count(rule_names(), name), 1) << name;
}

TEST(RuleTable, RetiredNamesMeanTheirSuccessors) {
  for (const char* name : {"CAP", "COLLECT", "DEADLINE", "DRAINED", "LAUNCH", "ROLLOUT"})
    EXPECT_TRUE(std::ranges::any_of(job_rules(), [&](const RuleRow& row) { return names_rule(name, row.name); }))
        << name;
  EXPECT_TRUE(names_rule("HEALTHY", "HEALTHY"));
  EXPECT_TRUE(names_rule("HEALTHY", "UPDATE"));
  EXPECT_TRUE(names_rule("EVALEND", "REST"));
  EXPECT_FALSE(names_rule("ROLLOUT", "DRAIN"));
}

TEST(RuleSet, VisitsARuleOnlyOnceForAHookThatItIgnores) {
  struct Listener : Rule {
    void task_ended(const TaskEnd&) override {}
  };
  RuleSet rules;
  rules.add("a", std::make_unique<Rule>());
  rules.add("b", std::make_unique<Listener>());
  std::string visited;
  for (int round = 0; round < 3; ++round)
    rules.visit(Hook::task_ended, [&](std::string_view name, Rule& rule) {
      visited += name;
      rule.task_ended({0, {}});
    });
  EXPECT_EQ(visited, "abbb");
}

TEST(JobRules, ClientsReportHealthAgainAfterARestore) {
  const RunResult result = result_of_text(R"(
cluster: {servers: 1, clients: 1, config: {min_heartbeat_ttl: 2s}}
timeline:
  - {at: 20s, run: jobs/fleet.nomad, count: 1}
  - {at: 25s, operator: operator snapshot save before-healthy.snap}
  - {at: 40s, operator: operator snapshot restore before-healthy.snap}
until: 8m
)");
  EXPECT_EQ(result.verdict, Verdict::held) << why(result);
}

// The snapshot has a lost allocation with a running task, which its client has since removed.
TEST(JobRules, AForgottenTaskEndsWithAnEventAfterARestore) {
  const RunResult result = result_of_text(R"(
cluster: {servers: 1, clients: 1, config: {min_heartbeat_ttl: 2s, heartbeat_grace: 2s}}
timeline:
  - {at: 20s, run: jobs/fleet.nomad, count: 1}
  - {at: 35s, power_loss: client-1, for: 25s}
  - {at: 45s, stop: fleet}
  - {at: 50s, operator: operator snapshot save lost.snap}
  - {at: 55s, operator: system gc}
  - {at: 90s, operator: operator snapshot restore lost.snap}
until: 2m
)");
  EXPECT_EQ(result.verdict, Verdict::held) << why(result);
}

// Tells the rules of the second region that a task gets a kill signal for no reason.
TEST(JobRules, JudgeASecondRegionWithoutAWorkload) {
  struct FalseSignal : Visitor {
    void enter(const Inside& inside) override {
      inside.world.at(TrueTime{} + std::chrono::seconds(40), [inside] {
        const auto client = static_cast<NodeId>(inside.cluster.size() - 1);
        ASSERT_FALSE(inside.world.host(client).tasks().empty());
        const core::world::TaskKey key = inside.world.host(client).tasks().begin()->first;
        inside.watch.jobs(1).signalled(client, inside.world.now(), key, 2);
      });
    }
    bool passed() override { return true; }
    void over(const RunResult&) override {}
  } visitor;
  const RunResult result = result_of_text(R"(
cluster:
  servers: [{count: 1, region: eu}, {count: 1, region: us}]
  clients: [{count: 1, region: us}]
  region: eu
  config: {min_heartbeat_ttl: 2s}
timeline: [{at: 20s, run: jobs/fleet.nomad, count: 1, region: us}]
until: 50s
)",
                                          &visitor);
  EXPECT_TRUE(why(result).starts_with("KILL: ")) << why(result);
}

TEST(RetiredCheckers, RunTheirSuccessors) {
  core::model::Evaluation eval;
  eval.id = eval.job_id = "a";
  eval.namespace_ = "default";
  eval.status = core::model::EvalStatus::pending;
  core::state::UpdateEvals add;
  add.evals = {eval};
  core::state::State before;
  ASSERT_EQ(before.apply(1, add).error, "");
  core::state::DeleteEvals remove;
  remove.eval_ids = {"a"};
  const core::state::Command command = remove;
  core::raft::Entry entry;
  entry.index = {2};
  MadeUpServer server(0, {"a"});
  EXPECT_TRUE(Collected().committed({server.sight(), entry, &command, &before}));
  EXPECT_FALSE(Cap().committed({server.sight(), entry, &command, &before}));
}

}  // namespace
}  // namespace simulator::checkers
