// The history of changes and the results of runs.
#include <fmt/format.h>

#include "core/describe/text.hpp"
#include "core/state/restore.hpp"
#include "core/state/runs.hpp"
#include "tests/core/state/builders.hpp"

namespace core::state::tests {
namespace {

using model::ClientStatus;
using model::RunResult;

struct KeptHistory : testing::Test, Store {
  KeptHistory() {
    state.raise_level({level_of_history, ""});
    parent.type = "batch";
    parent.task_groups[0].count = 1;
    parent.parameterized_job.emplace();
    ok(RegisterJob{.job = parent, .time = at(1)});
  }

  std::string dispatch() {
    model::Job child = parent;
    child.id = fmt::format("p/{:06}", ++dispatches);
    child.parent_id = parent.id;
    child.dispatched = true;
    ok(RegisterJob{.job = child, .time = at(2)});
    return child.id;
  }
  void attempt(const std::string& job_id, const std::string& alloc_id, ClientStatus status) {
    ok(ApplyPlanResult{.job = state.job("default", job_id), .placements = {alloc(alloc_id, "n1", "e")}, .time = at(3)});
    ok(UpdateAllocsFromClient{{report(alloc_id, status)}, {}, at(4)});
  }
  void run_and_collect(ClientStatus status) {
    const std::string id = dispatch();
    attempt(id, id, status);
    ok(DeleteEvals{.alloc_ids = {id}, .jobs = {{"default", id}}, .time = at(5)});
  }
  model::RunHistory runs() const { return *run_history(state, parent); }
  std::size_t changes_of(const char* namespace_, const char* id) const {
    std::size_t count = 0;
    state.history_of(namespace_, id, [&](const auto&) { return ++count, true; });
    return count;
  }
  /// The length of a snapshot as text, without digits, because indexes grow.
  std::ptrdiff_t snapshot_size() const {
    std::string text;
    state.dump([&](const Record& record) { return text += describe::text_of(SnapshotEntry{record}), true; });
    return std::ranges::count_if(text, [](char c) { return c < '0' || c > '9'; });
  }

  model::Job parent = job("p");
  int dispatches = 0;
};

TEST_F(KeptHistory, IsNoLargerAfter40000DispatchesThanAfter4000) {
  run_and_collect(ClientStatus::failed);
  while (dispatches < 4'000) run_and_collect(ClientStatus::complete);
  const auto size = snapshot_size();
  while (dispatches < 40'000) run_and_collect(ClientStatus::complete);
  EXPECT_EQ(snapshot_size(), size);
  EXPECT_EQ(runs().runs.size(), 20U);
  EXPECT_EQ(runs().last_success.value().job_id, "p/040000");
  EXPECT_EQ(runs().last_failure.value().job_id, "p/000001");
  EXPECT_EQ(changes_of("default", "p"), 1U);
}

TEST_F(KeptHistory, ARunThatIsRepeatedHasOneResult) {
  const std::string id = dispatch();
  attempt(id, "a1", ClientStatus::failed);
  EXPECT_TRUE(runs().last_failure);
  attempt(id, "a2", ClientStatus::complete);
  ok(DeregisterJob{"default", id, false, std::nullopt, at(9)});
  EXPECT_EQ(finished_run(state, *state.job("default", id)).value().result, RunResult::succeeded);
  ok(DeregisterJob{"default", id, true, std::nullopt, at(9)});
  ASSERT_EQ(runs().runs.size(), 1U);
  EXPECT_EQ(runs().runs[0].result, RunResult::succeeded);
  EXPECT_FALSE(runs().last_failure);
}

TEST_F(KeptHistory, ASlowFailureIsRememberedBehindLaterRuns) {
  const std::string slow = dispatch();
  while (dispatches < 30) run_and_collect(ClientStatus::complete);
  attempt(slow, "a1", ClientStatus::lost);
  EXPECT_EQ(runs().last_failure.value().job_id, slow);
}

TEST_F(KeptHistory, APurgeCancelsARunAndErasesAParentsResults) {
  ok(DeregisterJob{"default", dispatch(), true, std::nullopt, at(9)});
  EXPECT_EQ(runs().runs.at(0).result, RunResult::cancelled);
  ok(DeregisterJob{"default", "p", true, std::nullopt, at(9)});
  EXPECT_EQ(run_history(state, parent), nullptr);
  EXPECT_EQ(changes_of("default", "p"), 2U);
}

TEST_F(KeptHistory, OneJobOrManyNodesDisplaceNoOtherJobsChanges) {
  for (int i = 0; i < 5'000; ++i) {
    ok(RegisterJob{.job = job("busy", 1 + i % 2), .time = at(i)});
    ok(RegisterNode{node(std::to_string(i)), {}, at(i)});
    ok(DeregisterNodes{{std::to_string(i)}, {}, at(i)});
  }
  EXPECT_EQ(changes_of("default", "busy"), 50U);
  EXPECT_EQ(changes_of("default", "p"), 1U);
  EXPECT_EQ(changes_of("", "3999"), 0U);
  EXPECT_EQ(changes_of("", "4000"), 1U);
}

TEST_F(KeptHistory, ARestoredStateDropsTheSameEntries) {
  for (int i = 1; i < 4'000; ++i) ok(RegisterJob{.job = job(std::to_string(i)), .time = at(i)});
  Restore restore;
  state.dump([&](const Record& record) { return restore.add(record).has_value(); });
  Store other{std::move(restore).finish().value()};
  EXPECT_EQ(changes_of("default", "p"), 1U);
  ok(RegisterJob{.job = job("last")});
  other.ok(RegisterJob{.job = job("last")});
  EXPECT_EQ(changes_of("default", "p"), 0U);
  EXPECT_EQ(other.state.hash(), state.hash());
}

TEST_F(KeptHistory, DispatchesAndVariablesStartAtTheirLevelAndDisplaceOnlyTheirOwnKind) {
  const auto count_of = [&](model::HistoryTopic topic) {
    std::size_t count = 0;
    state.history_of_topic(topic, [&](const auto&) { return ++count, true; });
    return count;
  };
  dispatch();
  EXPECT_EQ(count_of(model::HistoryTopic::dispatch), 0U);
  state.raise_level({level_of_full_history, ""});
  const auto author = std::make_shared<const model::Author>(model::Author{"accessor", "ann"});
  for (int number = 0; number < 1'100; ++number) {
    dispatch();
    model::Variable variable;
    variable.namespace_ = "default";
    variable.path = number == 0 ? "p" : fmt::format("p{}", number);
    variable.data.data = "sealed";
    ok(ChangeVariable{model::VariableChange::set, variable, at(3), author});
  }
  EXPECT_EQ(count_of(model::HistoryTopic::dispatch), 50U);
  EXPECT_EQ(count_of(model::HistoryTopic::variable), 1'000U);
  EXPECT_EQ(changes_of("default", "p"), 1U);
  EXPECT_EQ(state.hash(), state.recomputed_hash());
}

TEST_F(KeptHistory, BelowItsLevelCommandsHaveTheirOldEffect) {
  state = {};
  state.raise_level({level_of_history - 1, ""});
  ok(RegisterJob{.job = parent, .time = at(1)});
  run_and_collect(ClientStatus::failed);
  ok(DeregisterJob{"default", "p", false, std::nullopt, at(9)});
  EXPECT_EQ(state.job("default", "p")->submit_time, parent.submit_time);
  EXPECT_EQ(state.table_index(Table::history_entries), 0U);
  EXPECT_EQ(state.table_index(Table::run_histories), 0U);
}

}  // namespace
}  // namespace core::state::tests
