// Tests that merging the results of a campaign's shards gives the same report as running the campaign on one thread.
#include <gtest/gtest.h>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "simulator/search/packing.hpp"
#include "simulator/search/shards/ledger.hpp"
#include "simulator/search/shards/messages.hpp"

namespace simulator::shards {
namespace {

Scenario scenario_of(const std::string& name, const std::string& more) {
  auto scenario = read_scenario(name + ".yaml", "cluster: {servers: 1, clients: 1}\nuntil: 12s\n" + more);
  if (!scenario) throw std::runtime_error(scenario.error());
  return *scenario;
}

// Two scenarios that sometimes fail, and one that always passes.
const std::vector<Scenario>& three_scenarios() {
  const std::string flaky =
      "timeline: [{{at: 8s, chance: {}%, crash: server-1, for: 2s}}]\nexpect: [{{never: leaders < 1, from: 7s}}]\n";
  static const std::vector<Scenario> all{scenario_of("calm", ""),
                                         scenario_of("rare", fmt::format(fmt::runtime(flaky), 15)),
                                         scenario_of("often", fmt::format(fmt::runtime(flaky), 25))};
  return all;
}

std::string failure_text(const search::Failure& failure) {
  const RunResult& run = failure.result;
  return fmt::format("{}/{} seed {} trace {} {} {} {} {} {} {} {}\n", failure.scenario, failure.round,
                     text_of(run.lineage), run.trace_hash, run.events, run.servers, run.clients,
                     run.virtual_time.count(), run.violations[0].invariant, run.violations[0].at.ns,
                     run.violations[0].what);
}

// Returns the report without the elapsed real time.
std::string report_text(const search::Hunted& hunted) {
  std::string out;
  for (const search::Tally& t : hunted.tallies)
    out += fmt::format("{} {} {} {} {} {} {}\n{}\n{}\n{}\n", t.scenario, t.held, t.unproven, t.fell, t.virtual_seconds,
                       t.node_seconds, t.events, t.reached, t.totals, t.totals_until);
  for (const search::Group& group : hunted.groups) out += fmt::format("{}x {}", group.count, failure_text(group.first));
  return out;
}

search::Hunted run_on_worker(const Shard& shard, search::HuntOptions options) {
  options.first_seed += shard.first_round;
  options.seeds = shard.rounds;
  options.block = 0;
  const auto result = search::hunt({three_scenarios()[shard.scenario]}, options, [](const auto&) {});
  return parse_output(build_line("b") + result_line(result)).result.value();
}

// Five shards run at a time. The last one finishes first, and every fourth attempt is lost.
void expect_same_as_one_thread(search::HuntOptions options, unsigned worker_threads) {
  std::string found_alone;
  const search::Hunted alone = search::hunt(
      three_scenarios(), options, [](const auto&) {}, [&](const auto& first) { found_alone += failure_text(first); });
  ASSERT_FALSE(alone.groups.empty());

  std::string found;
  Ledger ledger({"calm", "rare", "often"}, options, [&](const auto& first) { found += failure_text(first); });
  options.jobs = worker_threads;
  std::vector<Shard> out;
  for (int attempt = 1; !ledger.is_complete(); ++attempt) {
    while (out.size() < 5) {
      const auto shard = ledger.next();
      if (!shard) break;
      out.push_back(*shard);
    }
    ASSERT_FALSE(out.empty());
    const Shard shard = out.back();
    out.pop_back();
    if (attempt % 4 == 0 || !ledger.is_wanted(shard))
      ledger.give_back(shard);
    else
      ledger.take(shard, run_on_worker(shard, options));
  }
  EXPECT_EQ(report_text(ledger.finish()), report_text(alone));
  EXPECT_EQ(found, found_alone);
}

TEST(ShardMerge, KeepGoingCountsEachRunOnceAndKeepsTheEarliestFailures) {
  expect_same_as_one_thread({.first_seed = 7, .seeds = 23, .block = 5, .keep_going = true}, 1);
}

TEST(ShardMerge, GuidedShardsMakeTheRunsOfOneMachine) {
  expect_same_as_one_thread({.seeds = 110, .block = 50, .keep_going = true}, 2);
}

TEST(ShardMerge, StopsAtTheEarliestFailureOfAnyScenario) {
  for (std::uint64_t seed = 1; seed <= 100; seed += 11) {
    SCOPED_TRACE(seed);
    expect_same_as_one_thread({.first_seed = seed, .seeds = 40, .block = 1 + seed % 5}, 1 + seed % 3);
  }
}

search::Hunted held(std::uint64_t runs) { return {.tallies = {{.held = runs}}}; }

TEST(ShardMerge, AJobIsUnplacedOnlyIfNoShardPlacedIt) {
  Ledger ledger({"a"}, {.seeds = 20, .block = 10}, {});
  const Shard early = ledger.next().value();
  const Shard late = ledger.next().value();
  search::Hunted first = held(10);
  first.tallies[0].placements.add({.unplaced = {{"web", "no web"}, {"db", "no db"}}}, 9, "10");
  search::Hunted second = held(10);
  second.tallies[0].placements.add({.placed = {"web"}, .unplaced = {{"db", "no db"}}}, 0, "11");
  ledger.take(late, parse_output(result_line(second)).result.value());
  ledger.take(early, parse_output(result_line(first)).result.value());
  const auto missing = ledger.finish().tallies[0].placements.never_placed();
  ASSERT_EQ(missing.size(), 1U);
  EXPECT_EQ(missing[0].text, "no db");
  EXPECT_EQ(missing[0].seed, "10");
}

TEST(ShardMerge, AnUnfinishedCampaignKeepsWhatWasDelivered) {
  Ledger ledger({"a"}, {.seeds = 25, .block = 10}, {});
  ledger.next();
  ledger.next();
  ledger.take(ledger.next().value(), held(5));
  EXPECT_FALSE(ledger.is_complete());
  EXPECT_EQ(ledger.finish().tallies[0].held, 5U);
}

TEST(ShardMerge, AResultWithOtherRunsThanAskedForIsImplausible) {
  Ledger ledger({"a"}, {.seeds = 10, .block = 10}, {});
  const Shard shard = ledger.next().value();
  EXPECT_TRUE(ledger.is_plausible(shard, held(10)));
  EXPECT_FALSE(ledger.is_plausible(shard, held(9)));
  EXPECT_FALSE(ledger.is_plausible(shard, held(11)));
  EXPECT_FALSE(ledger.is_plausible(shard, {}));
}

TEST(ShardMerge, AStuckShardBoundsTheResultsThatAreHeld) {
  Ledger ledger({"a"}, {.seeds = 1'000'000, .block = 1}, {});
  const Shard stuck = ledger.next().value();
  while (const auto shard = ledger.next()) ledger.take(*shard, held(1));
  EXPECT_EQ(ledger.so_far().tallies[0].held, Ledger::max_ahead - 1);
  ledger.take(stuck, held(1));
  EXPECT_TRUE(ledger.next());
}

TEST(ShardMessages, ARequestCarriesAnyBytesAndMeansNothingToATemplate) {
  const ShardRequest request{.scenario = "a", .files = {{"a", "{{ env }} ${x}"}, {"b", {"\0\xff", 2}}}, .seeds = 9};
  const std::string text = request_text(request, "0.1-abc");
  EXPECT_EQ(text.find_first_of("{$"), std::string::npos);
  EXPECT_EQ(build_of(text), "0.1-abc");
  EXPECT_EQ(parse_request(text).value().files, request.files);
  EXPECT_EQ(parse_request(text).value().seeds, 9U);
}

TEST(ShardMessages, ACutOrDamagedResultIsNoResult) {
  const std::string whole = build_line("b") + progress_line(3) + progress_line(8) + result_line(held(10));
  EXPECT_EQ(parse_output(whole).runs, 8U);
  EXPECT_EQ(parse_output(whole).result.value().tallies[0].held, 10U);
  for (std::size_t size = 0; size + 1 < whole.size(); ++size)
    EXPECT_FALSE(parse_output(whole.substr(0, size) + "\n").result) << size;
  EXPECT_FALSE(parse_output("result " + search::pack(std::string(40, '\xff')) + "\n").result);
}

}  // namespace
}  // namespace simulator::shards
