// Checks a proof's claims with runs of its own.
#pragma once

#include <set>
#include <string>

#include <gtest/gtest.h>

#include "simulator/search/prove.hpp"
#include "tests/simulator/scenario_files.hpp"

namespace simulator::search {

inline Operations operations_of(const std::vector<report::ProofLine>& lines) {
  Operations out;
  for (const report::ProofLine& line : lines) out.insert(parse_operation(line.operation).value());
  return out;
}

/// Each cause alone makes the run of `options` fail, and without the causes it holds.
inline void check_proof(const Scenario& scenario, RunOptions options, const report::Proof& proof) {
  SCOPED_TRACE(report::proof_text(proof));
  ASSERT_EQ(proof.result, report::Proof::Result::proved);
  const RunResult failed = run_once(scenario, options);
  ASSERT_EQ(failed.verdict, Verdict::fell);
  if (const auto entry = failed.violations[0].expectation; proof.omits_expectations)
    options.judged_expectations = entry ? std::set{*entry} : std::set<std::size_t>{};
  Operations rest(failed.operations.begin(), failed.operations.end());
  for (const report::ProvedCause& cause : proof.causes) {
    Operations only = operations_of(cause.steps);
    for (const Operation& one : only) EXPECT_EQ(rest.erase(one), 1U);
    only.merge(operations_of(proof.kept));
    RunOptions alone = options;
    alone.only = &only;
    alone.other_timing = timing_of(proof, cause.timings.front());
    const RunResult result = run_once(scenario, alone);
    EXPECT_GT(std::ranges::count(result.violations, cause.invariant, &checkers::Violation::invariant), 0)
        << why(result);
  }
  options.only = &rest;
  const RunResult without = run_once(scenario, options);
  EXPECT_EQ(without.verdict, Verdict::held) << why(without);
  ASSERT_FALSE(proof.chain.empty());
  EXPECT_TRUE(proof.chain.back().what.starts_with(proof.causes[0].invariant));
}

}  // namespace simulator::search
