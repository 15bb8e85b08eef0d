// Proofs for failures of known bugs. Only a build that has the bugs runs this.
#include <set>
#include <string>

#include <fmt/format.h>
#include <gtest/gtest.h>

#include "simulator/mutants/hunts.hpp"
#include "simulator/mutants/known_bugs.hpp"
#include "simulator/run/seed.hpp"
#include "simulator/search/hunt.hpp"
#include "tests/simulator/cause/check_proof.hpp"

namespace simulator::search {
namespace {

// Each bug is taken in a scenario of its own. Some bugs need no fault, and some proofs need more trials.
[[maybe_unused]] void prove_twenty_bugs() {
  constexpr std::size_t wanted = 20;
  std::set<std::string_view> bugs;
  std::set<std::string_view> scenarios;
  for (const mutants::Hunt& one : mutants::hunts_in(mutants::Suite::scenario)) {
    if (bugs.size() == wanted || bugs.contains(one.bug) || !scenarios.insert(one.scenario).second) continue;
    const Scenario scenario = load_scenario(scenario_path(std::string(one.scenario))).value();
    ASSERT_TRUE(mutants::switch_on(one.bug));
    const Hunted hunted = hunt({scenario}, {.first_seed = one.first_seed, .seeds = one.seeds}, [](const Hunted&) {});
    ASSERT_FALSE(hunted.groups.empty()) << one.bug;
    const RunOptions options = Seed::of(hunted.groups[0].first.result).applied_to({});
    const report::Proof proof = prove_cause(scenario, options, {.max_runs = 100});
    fmt::print("{} in {}: {}", one.bug, one.scenario, report::proof_text(proof));
    if (proof.result != report::Proof::Result::proved) continue;
    check_proof(scenario, options, proof);
    bugs.insert(one.bug);
  }
  mutants::switch_off();
  EXPECT_EQ(bugs.size(), wanted);
}

#ifdef NOMAD_MUTANTS
TEST(CauseBench, TwentyKnownBugsAreProved) { prove_twenty_bugs(); }
#endif

}  // namespace
}  // namespace simulator::search
