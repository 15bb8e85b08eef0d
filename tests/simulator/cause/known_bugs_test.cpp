// Proofs for failures of known bugs. Only a build that has the bugs runs this.
#include <set>
#include <string>
#include <vector>

#include <fmt/format.h>
#include <gtest/gtest.h>

#include "simulator/mutants/hunts.hpp"
#include "simulator/mutants/known_bugs.hpp"
#include "simulator/run/seed.hpp"
#include "simulator/search/hunt.hpp"
#include "tests/simulator/cause/check_proof.hpp"

namespace simulator::search {
namespace {

// Twenty bugs are proved, in shards that run side by side. tests.cmake has the same number of shards.
constexpr std::size_t shards = 4;
constexpr std::size_t bugs_per_shard = 5;

/// No bug and no scenario occurs twice, in one shard or in two.
std::vector<mutants::Hunt> hunts_of(std::size_t shard) {
  std::vector<mutants::Hunt> out;
  std::set<std::string_view> bugs;
  std::set<std::string_view> scenarios;
  for (const mutants::Hunt& one : mutants::hunts_in(mutants::Suite::scenario)) {
    if (bugs.contains(one.bug) || !scenarios.insert(one.scenario).second) continue;
    if (bugs.size() % shards == shard) out.push_back(one);
    bugs.insert(one.bug);
  }
  return out;
}

// Some bugs need no fault, and some proofs need more trials. Those do not count.
[[maybe_unused]] void prove_bugs_of(std::size_t shard) {
  std::size_t proved = 0;
  for (const mutants::Hunt& one : hunts_of(shard)) {
    const Scenario scenario = load_scenario(scenario_path(std::string(one.scenario))).value();
    ASSERT_TRUE(mutants::switch_on(one.bug));
    const Hunted hunted = hunt({scenario}, {.first_seed = one.first_seed, .seeds = one.seeds}, [](const Hunted&) {});
    ASSERT_FALSE(hunted.groups.empty()) << one.bug;
    const RunOptions options = Seed::of(hunted.groups[0].first.result).applied_to({});
    const report::Proof proof = prove_cause(scenario, options, {.max_runs = 100});
    fmt::print("{} in {}: {}", one.bug, one.scenario, report::proof_text(proof));
    if (proof.result != report::Proof::Result::proved) continue;
    check_proof(scenario, options, proof);
    if (++proved == bugs_per_shard) break;
  }
  mutants::switch_off();
  EXPECT_EQ(proved, bugs_per_shard);
}

#ifdef NOMAD_MUTANTS
class CauseBench : public testing::TestWithParam<std::size_t> {};

TEST_P(CauseBench, KnownBugsAreProved) { prove_bugs_of(GetParam()); }

INSTANTIATE_TEST_SUITE_P(Shard, CauseBench, testing::Range(std::size_t{0}, shards));
#endif

}  // namespace
}  // namespace simulator::search
