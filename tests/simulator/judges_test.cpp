// The ends of excuses, the shares of a hunt, and the model client beside the real one.
#include <algorithm>
#include <vector>

#include <gtest/gtest.h>

#include "simulator/rules/watch/promise_watch.hpp"
#include "simulator/rules/watch/watch.hpp"
#include "simulator/run/run.hpp"
#include "simulator/search/time_shares.hpp"
#include "simulator/worlds/leader/model_alloc.hpp"
#include "tests/simulator/scenario_files.hpp"

namespace simulator::judges_test {
namespace {

using namespace std::chrono_literals;

TEST(Excuses, ARequestCoversItsTargetUntilItHasTakenEffect) {
  const core::WallTime start{1};
  promises::Past past;
  past.pass_time(start, start);
  for (const char* const target : {"/v1/system/gc", "/v1/job/web?purge=true"}) past.asked(start, target);
  past.granted(start, "/v1/system/gc");
  const Judging judging("GARBAGE");
  Judging::take();
  EXPECT_TRUE(past.is_requested("/v1/system/gc"));
  EXPECT_FALSE(past.is_requested("/v1/job/we"));
  past.pass_time(start + 20s, start);
  EXPECT_FALSE(past.is_requested("/v1/system/gc"));
  EXPECT_TRUE(past.is_requested("/v1/job/web"));
  past.pass_time(start + 30s, start + 1s);
  EXPECT_FALSE(past.is_requested("/v1/job/web"));
  EXPECT_EQ(Judging::take(), (Judgements{{"GARBAGE: an operator has just asked for it", 2}}));
}

TEST(TimeShares, FavourWhatIsStillNewAndStarveNothing) {
  search::TimeShares shares;
  shares.add(1);
  shares.add(1);
  std::array<std::uint64_t, 2> rounds{};
  while (rounds[0] < 5000) {
    const auto batch = shares.next(0.5);
    ASSERT_EQ(batch.first_round, rounds.at(batch.subject));
    rounds.at(batch.subject) += batch.rounds;
    shares.finish(batch, 0.1 * static_cast<double>(batch.rounds), batch.subject == 0);
  }
  EXPECT_NEAR(static_cast<double>(rounds[1]), 1000, 50);
}

TEST(TimeShares, LetACostlySubjectWaitForItsFirstTurn) {
  search::TimeShares shares;
  shares.add(1, 5);
  shares.add(1, 0.1);
  double spent = 0;
  for (auto batch = shares.next(0.5); batch.subject == 1; batch = shares.next(0.5)) {
    spent += batch.expected_seconds;
    shares.finish(batch, batch.expected_seconds, true);
  }
  EXPECT_NEAR(spent, 5, 0.5);
}

TEST(TimeShares, GiveALightSubjectItsFirstRunEarly) {
  search::TimeShares shares;
  shares.add(1, 0.1);
  shares.add(0.1, 0.1);
  std::vector<std::size_t> turns;
  while (turns.size() < 12) {
    const auto batch = shares.next(0.1);
    shares.finish(batch, batch.expected_seconds, true);
    turns.push_back(batch.subject);
  }
  EXPECT_EQ(std::count(turns.begin(), turns.begin() + 4, 1U), 1);
  EXPECT_EQ(std::ranges::count(turns, 1U), 1);
}

// Plays each allocation that its client was left alone with again, on the model.
struct ModelBeside : Visitor {
  void enter(const Inside& inside) override { jobs = &inside.watch.jobs(); }
  bool passed() override { return true; }
  void over(const RunResult&) override {
    jobs->promises().state().allocs("", [&](const promises::Alloc& real) {
      const auto& tasks = promises::spec_of(*real).tasks;
      if (tasks.size() > 1 || (real->server_terminal() && real->client_status != core::model::ClientStatus::failed))
        return true;
      const core::WallTime placed{real->create_time};
      const core::Duration age = (real->client_terminal() ? core::WallTime{real->modify_time} : jobs->wall()) - placed;
      if (!real->client_terminal() && age < 5s) return true;
      quick::ModelAlloc model(real);
      model.start({{}, placed});
      // A real client adds jitter to restart delays, and needs time to start and to report.
      const auto agrees = [&] {
        return model.report().client_status == real->client_status && model.report().health() == real->health();
      };
      while (model.deadline() <= core::Instant{} + (agrees() ? age * 3 / 4 - 5s : age))
        model.wake({model.deadline(), placed});
      const bool awaits_restart = real->client_status == core::model::ClientStatus::pending;
      EXPECT_TRUE(awaits_restart || model.report().client_status == real->client_status)
          << testing::PrintToString(tasks[0].env);
      // A real check first runs after a random delay, which decides the health of a task that lives a few seconds.
      const bool is_random =
          !promises::spec_of(*real).services.empty() && generated::behaviour_of(tasks[0].env).ends_after == 6s;
      EXPECT_TRUE(is_random || model.report().health() == real->health())
          << real->job->type << testing::PrintToString(tasks[0].env);
      ++compared[real->client_status];
      return true;
    });
  }

  checkers::PromiseWatch* jobs = nullptr;
  std::map<core::model::ClientStatus, int> compared;
};

TEST(ModelClient, ReachesTheStatusAndHealthOfARealOne) {
  const auto scenario = read_scenario(
      scenario_path("made-up"),
      "cluster: {servers: 1, clients: 2}\nworkload: {jobs: 1, steps: 1, from: 15s, rest: 0s}\nuntil: 90s\n");
  ModelBeside beside;
  for (std::uint64_t seed = 1; seed <= 120; ++seed) {
    SCOPED_TRACE(seed);
    ASSERT_EQ(run_once(scenario.value(), {.seed = seed, .visitor = &beside}).verdict, Verdict::held);
  }
  using enum core::model::ClientStatus;
  for (const auto status : {running, complete, failed}) EXPECT_GT(beside.compared[status], 5);
}

}  // namespace
}  // namespace simulator::judges_test
