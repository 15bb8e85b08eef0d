// The cause of a failed run, as trial runs have shown it (search/prove.hpp), and its words for all reports.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/time.hpp"

namespace simulator::report {

/// A fault, an operator's step, or a line of a story.
struct ProofLine {
  core::Duration at{};
  std::string what;
  std::string operation{};  // as replay files name it, such as "3.0"; empty for a line that is none
  std::string place{};      // of its entry in the scenario, such as "a.yaml:3"; empty if it was generated
};

/// Operations that alone make a run fail.
struct ProvedCause {
  std::string invariant;
  std::vector<ProofLine> steps;        // as the failed run carried them out
  std::vector<std::uint32_t> timings;  // in which they were seen to make it fail; 0 is the run's own
  bool is_minimal = false;             // without any one of them, the others did not make it fail
};

struct Proof {
  enum class Result {
    not_tried,
    proved,      // each cause alone makes the run fail, and without them all it holds in every timing
    no_fault,    // the run fails without its faults, too
    unproved,    // the trials ended without either result; `remark` says why
    incomplete,  // a limit was reached; `remark` names it
  };
  static constexpr std::uint32_t timings = 4;  // the run's own, and others with other delays and losses

  Result result = Result::not_tried;
  std::string remark;
  std::uint64_t trials = 0;
  std::uint64_t operations = 0;  // that the run carried out before it failed
  std::vector<ProvedCause> causes;
  std::vector<ProofLine> kept;      // in every trial: repairs, and steps without which the run fails anyway
  std::vector<ProofLine> chain;     // what follows from the first cause alone, up to the failure
  core::Duration varied_from{};     // when timing 1 begins to differ
  bool omits_expectations = false;  // the trials did not judge the expectations that had not failed
};

/// "proved", "no-fault", ...
std::string_view name(Proof::Result result);

/// A paragraph, and the lines that it introduces.
struct ProofParagraph {
  std::string text;
  std::vector<ProofLine> lines{};
};
std::vector<ProofParagraph> paragraphs_of(const Proof& proof);
/// The paragraphs, with `indent` before each line.
std::string proof_text(const Proof& proof, std::string_view indent = "");

}  // namespace simulator::report
