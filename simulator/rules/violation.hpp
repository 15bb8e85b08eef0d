// The report of a failed rule.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>

#include "core/base/time.hpp"
#include "simulator/rules/judging.hpp"

namespace simulator::checkers {

/// A Violation without its time and node, as some released functions return it. Also spelt promises::Broken.
struct Unwell {
  std::string invariant;
  std::string what;
};

struct Violation {
  std::string invariant;  // the rule's name
  core::Instant at;       // since the run began; zero if the reporter does not know the run's clock
  std::string what;
  std::optional<std::uint32_t> node{};  // the node whose event revealed it; empty for a check of the whole cluster
  std::string job{};                    // of COUNT: the ID of the job whose count is not met
  std::optional<std::size_t>
      expectation{};  // of EXPECT: the index of the scenario's `expect` entry, if it is about one

  operator Unwell() const { return {invariant, what}; }
};

}  // namespace simulator::checkers
