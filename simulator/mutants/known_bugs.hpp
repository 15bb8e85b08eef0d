// Declares the known bugs, which are injected to prove that the checkers detect them. Provides the metadata from their
// patches and functions to enable them.
#pragma once

#include <cstdint>
#include <span>
#include <string_view>

namespace simulator::mutants {

struct KnownBug {
  std::string_view id;        // starts with K for a bug known from other systems, or M for one of our own
  std::string_view breaks;    // description of the bug
  std::string_view seen_in;   // programs that had the bug, or papers that describe it
  std::string_view found_by;  // space-separated invariants that are expected to detect it

  bool is_found_by(std::string_view invariant) const;
};

std::span<const KnownBug> known_bugs();
const KnownBug* find_known_bug(std::string_view id);

/// Whether this build includes the known bugs.
extern const bool has_known_bugs;

/// Enables a bug. Returns false if this build has no bug with that ID. Do not call during a run.
bool switch_on(std::string_view id);
void switch_off();
/// How often execution reached the bug that was enabled most recently.
std::uint64_t times_reached();

}  // namespace simulator::mutants
