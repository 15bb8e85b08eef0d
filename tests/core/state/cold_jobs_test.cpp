// Tests that storing a dead job in packed ("cold") form does not affect commands, reads or snapshots.
#include <gtest/gtest.h>
#include <rapidcheck.h>
#include <rapidcheck/gtest.h>

#include <array>
#include <thread>

#include "core/describe/hash.hpp"
#include "core/model/packing.hpp"
#include "core/state/restore.hpp"
#include "core/state/shortlists.hpp"
#include "tests/core/state/builders.hpp"
#include "tests/support/arbitrary.hpp"

namespace core::state::cold_jobs {
namespace {

using namespace tests;

template <class T>
void check_round_trip() {
  const T value = *::tests::arbitrary<T>();
  std::string bytes;
  model::pack(bytes, describe::type_of<T>(), &value);
  std::string_view left = bytes;
  T again;
  model::unpack(left, describe::type_of<T>(), &again);
  RC_ASSERT(left.empty());
  RC_ASSERT(describe::hash_of(again) == describe::hash_of(value));
}

RC_GTEST_PROP(Packing, GivesAnyJobBack, ()) { check_round_trip<model::Job>(); }
RC_GTEST_PROP(Packing, GivesAnyAllocationBack, ()) { check_round_trip<model::Allocation>(); }
RC_GTEST_PROP(Packing, GivesAnyEvaluationBack, ()) { check_round_trip<model::Evaluation>(); }

constexpr int pool = 4;  // number of IDs of each kind; the last ID is initially unused
using Draw = std::array<int, 6>;

std::string job_id(int n) { return n % pool == 0 ? "p" : "p/dispatch-" + std::to_string(n % pool); }
std::string id_of(char kind, int n) { return kind + std::to_string(n % pool); }

model::Job job_number(int n, int priority = 50) {
  model::Job out = job(job_id(n), priority);
  out.type = n % pool == 0 ? "service" : "batch";
  if (n % pool != 0) out.parent_id = "p";
  out.dispatch_idempotency_token = id_of('t', n);
  return out;
}

/// Returns a store of dead jobs. Each has two versions, an evaluation, an allocation and an active deployment.
Store dead_jobs() {
  Store store;
  for (int n = 0; n < pool - 1; ++n) {
    store.ok(RegisterJob{job_number(n, 1), std::nullopt, eval(id_of('e', n), job_id(n)), at(1)});
    auto deployment = std::make_shared<model::Deployment>();
    deployment->id = id_of('d', n);
    deployment->namespace_ = "default";
    deployment->job_id = job_id(n);
    ApplyPlanResult plan{.eval_id = id_of('e', n), .job = store.state.job("default", job_id(n)), .time = at(2)};
    plan.placements = {alloc(id_of('a', n), id_of('n', n % 2), id_of('e', n))};
    plan.placements[0].deployment_id = deployment->id;
    plan.deployment = deployment;
    store.ok(plan);
    store.ok(RegisterJob{job_number(n), std::nullopt, std::nullopt, at(3)});
    store.ok(UpdateAllocsFromClient{{report(id_of('a', n), model::ClientStatus::complete)},
                                    {eval(id_of('e', n), job_id(n), model::EvalStatus::complete)},
                                    at(4)});
  }
  return store;
}

ApplyPlanResult drawn_plan(const Draw& n) {
  ApplyPlanResult plan{.eval_id = n[1] % 3 == 0 ? id_of('e', n[2]) : "", .time = at(9)};
  const auto some_job = std::make_shared<const model::Job>(job_number(n[3]));
  if (n[1] % 4 == 0) plan.job = some_job;
  if (n[4] % 3 == 0) plan.stops.push_back({.alloc_id = id_of('a', n[5])});
  if (n[4] % 3 == 1) plan.deployment_changes.push_back({id_of('d', n[5]), model::DeploymentStatus::successful, ""});
  if (n[4] % 2 == 0) return plan;
  plan.placements = {alloc(id_of('a', n[2]), "n0", id_of('e', n[4] / 2))};
  if (n[1] % 4 == 1) plan.placements[0].job = some_job;
  if (n[5] % 2 == 0) plan.placements[0].previous_allocation = id_of('a', n[5] / 2);
  return plan;
}

/// Builds a command from random numbers. Most commands refer to a job through only one field, so that the test shows
/// whether that field alone causes the job to be unpacked.
Command drawn_command(const Draw& n) {
  const std::string id = job_id(n[1]);
  const auto some_eval = eval(id_of('e', n[2]), job_id(n[3]), static_cast<model::EvalStatus>(n[4] % 5));
  const auto maybe_eval = n[5] % 3 == 0 ? std::optional(some_eval) : std::nullopt;
  switch (n[0] % 15) {
    case 0:
      return RegisterJob{job_number(n[1], 50 + n[2] % 2), std::nullopt, maybe_eval, at(9)};
    case 1: {
      RegisterJob dispatch{job_number(n[1]), std::nullopt, std::nullopt, at(9)};
      dispatch.job.dispatch_idempotency_token = id_of('t', n[2]);
      dispatch.once_per_token = true;
      return dispatch;
    }
    case 2:
      return DeregisterJob{"default", id, n[2] % 2 == 0, maybe_eval, at(9)};
    case 3:
      return UpdateEvals{{some_eval}, at(9)};
    case 4:
      return DeleteEvals{{id_of('e', n[1])}, {id_of('a', n[2])}, {}, {{"default", job_id(n[3])}}};
    case 5:
      return UpdateAllocsFromClient{{report(id_of('a', n[1]), static_cast<model::ClientStatus>(n[2] % 6))}, {}, at(9)};
    case 6:
      return UpdateDesiredTransition{{{id_of('a', n[1]), {.migrate = true}}}, {}, at(9)};
    case 7:
      return SetJobStability{"default", id, static_cast<std::uint64_t>(n[2] % 3), true, at(9)};
    case 8:
      return TagJobVersion{"default", id, static_cast<std::uint64_t>(n[2] % 3), model::JobVersionTag{.name = "tag"},
                           at(9)};
    case 9:
      return LaunchJob{"default", id, at(9), job_number(n[2]), maybe_eval, at(9)};
    case 10: {
      UpdateDeployment update{.deployment_id = id_of('d', n[1]), .healthy = {}, .unhealthy = {}};
      if (n[2] % 3 == 0) update.healthy = {id_of('a', n[3])};
      if (n[2] % 3 == 1) update.job = std::make_shared<const model::Job>(job_number(n[3], 7));
      if (n[4] % 2 == 0) update.change = {id_of('d', n[5]), model::DeploymentStatus::successful, ""};
      update.only_if_current = n[4] % 3 == 0;
      return update;
    }
    case 11:
      return RegisterNode{node(id_of('n', n[1])), {some_eval}, at(9)};
    default:
      return drawn_plan(n);
  }
}

/// Calls the state's read methods and returns the hashes of the rows that they yield and of all snapshot records.
std::vector<std::uint64_t> all_that_is_read(const State& state) {
  std::vector<std::uint64_t> out{state.hash(), state.job_count(), state.eval_count(), state.alloc_count()};
  const auto note = [&](const auto& row) { return out.push_back(row ? describe::hash_of(*row) : 0), true; };
  state.jobs("*", "", note);
  state.jobs("*", "p/", note);
  state.jobs("default", "p/dispatch-2", note);
  const auto note_scanned = [&](const auto& row, const auto& /*owner*/) { return note(&row); };
  state.scan_jobs("*", "", note_scanned);
  state.scan_evals("", state::every_cold_row, note_scanned);
  state.scan_allocs("", state::every_cold_row, note_scanned);
  state.evals("", note);
  state.allocs("", note);
  for (int n = 0; n < pool; ++n) {
    note(state.job("default", job_id(n)));
    note(state.row<Jobs>(job_key("default", job_id(n))));
    note(state.job_version("default", job_id(n), static_cast<std::uint64_t>(n % 3)));
    note(state.eval(id_of('e', n)));
    note(state.alloc(id_of('a', n)));
    note(state.dispatched_with("default", "p", id_of('t', n)));
    state.job_versions("default", job_id(n), note);
    state.evals(id_of('e', n), note);
    state.evals_of_job("default", job_id(n), note);
    state.allocs_of_job("default", job_id(n), note);
    state.allocs_of_eval(id_of('e', n), note);
    state.allocs_of_node(id_of('n', n), note);
    state.live_allocs_of_node(id_of('n', n), note);
    state.ended_allocs_of_node(id_of('n', n), [&](std::string_view id, std::uint64_t index) {
      out.push_back(describe::hash_of(std::string(id)) + index);
    });
  }
  for (auto it = state.shortlists().jobs_by_change().begin(); !it.at_end(); ++it)
    out.push_back(describe::hash_of(it->key));
  state.dump([&](const Record& record) { return out.push_back(describe::hash_of(SnapshotEntry{record})), true; });
  return out;
}

std::size_t hot_job_count(const State& state) { return ids<model::Job>(state, &State::hot_jobs, "*", "").size(); }

RC_GTEST_PROP(ColdJobs, CommandsAndReadersFindThemAsIfTheyWereHot, ()) {
  const Store start = dead_jobs();
  RC_ASSERT(hot_job_count(start.state.with_dead_jobs_cold(true)) == 0U);
  Store hot = start;
  Store cold = start;
  int step = 0;
  for (const Draw& draw : *rc::gen::container<std::vector<Draw>>(
           rc::gen::container<Draw>(rc::gen::resize(100, rc::gen::inRange(0, 60))))) {
    if (++step % 4 == 0) hot = cold = start;  // reset, because few jobs are still dead after four commands
    cold.state = cold.state.with_dead_jobs_cold(true);
    const Command command = drawn_command(draw);
    const Applied there = hot.apply(command);
    const Applied here = cold.apply(command);
    RC_ASSERT(here.error == there.error);
    RC_ASSERT(here.touched == there.touched);
    RC_ASSERT(all_that_is_read(cold.state) == all_that_is_read(hot.state));
    RC_ASSERT(cold.state.recomputed_hash() == hot.state.hash());
  }
}

TEST(ColdJobs, ADeadJobGoesColdByItselfAndAgainAfterAChange) {
  Store store = dead_jobs();
  store.running_job("web", {"running"});
  const auto pass_entries = [&] {
    for (std::uint64_t i = 0; i < Cooling::entries_until_packed; ++i) store.ok(UpdateEvals{});
  };
  EXPECT_EQ(hot_job_count(store.state), 4U);
  pass_entries();
  EXPECT_EQ(hot_job_count(store.state), 1U);
  store.refused(SetJobStability{"default", job_id(1), 99, true, at(9)});
  EXPECT_EQ(hot_job_count(store.state), 2U);
  pass_entries();
  EXPECT_EQ(hot_job_count(store.state), 1U);
}

TEST(ColdJobs, ARestoredStateHasThemColdAndAVerificationKeepsNoRows) {
  const State state = dead_jobs().state;
  for (const auto keeps : {Restore::Keeps::all, Restore::Keeps::only_the_hash}) {
    Restore restore(keeps);
    state.dump([&](const Record& record) { return restore.add(record).has_value(); });
    const State restored = *std::move(restore).finish();
    EXPECT_EQ(restored.hash(), state.hash());
    EXPECT_EQ(hot_job_count(restored), 0U);
    EXPECT_EQ(restored.alloc_count(), keeps == Restore::Keeps::all ? 3U : 0U);
  }
}

TEST(ColdJobs, TheStepsOfARestoreMayRunBackwardsOrOnThreads) {
  Store store = dead_jobs();
  store.running_job("web", {"running"});
  for (const bool has_threads : {false, true}) {
    Restore restore;
    store.state.dump([&](const Record& record) { return restore.add(record).has_value(); });
    for (auto steps = restore.next_steps(); !steps.empty(); steps = restore.next_steps()) {
      std::vector<std::jthread> threads;
      for (; !steps.empty(); steps.pop_back())
        has_threads ? static_cast<void>(threads.emplace_back(steps.back())) : steps.back()();
    }
    const State restored = *std::move(restore).finish();
    EXPECT_EQ(hot_job_count(restored), 1U);
    EXPECT_EQ(restored.recomputed_hash(), store.state.hash());
    EXPECT_EQ(all_that_is_read(restored), all_that_is_read(store.state));
  }
}

TEST(ColdJobs, ARowStaysWhereItIsForAllThreadsUntilTheStateChanges) {
  Store store{dead_jobs().state.with_dead_jobs_cold(true)};
  const model::Allocation* theirs = nullptr;
  std::thread other([&] { theirs = store.state.alloc("a1").get(); });
  const model::Allocation* const ours = store.state.alloc("a1").get();
  other.join();
  EXPECT_EQ(ours, theirs);
  EXPECT_EQ(ours->job->id, job_id(1));
  EXPECT_EQ(store.state.rows_unpacked(), 2U);
  EXPECT_EQ(State(store.state).rows_unpacked(), 0U);
  store.ok(UpdateEvals{});
  EXPECT_EQ(store.state.rows_unpacked(), 0U);
}

}  // namespace
}  // namespace core::state::cold_jobs
