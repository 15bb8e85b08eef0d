// What a report is made of: how each seed of each scenario went. The commands fill it in; JUnit XML, JSON, GitHub's
// annotations and the summary are written from it.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "core/base/time.hpp"
#include "simulator/report/proof.hpp"
#include "simulator/scenario/visitors.hpp"

namespace simulator::report {

/// An invariant that fell, and when in the run.
struct Failure {
  std::string invariant;
  core::Duration at{};
  std::string what;
};

struct SeedOutcome {
  enum class How { held, fell, not_deterministic, unproven };
  std::string seed;  // "8", or "8+12": see text_of(Lineage); empty: of a replay file
  How how = How::held;
  std::uint64_t runs = 1;             // that went the same way; this is the first of them
  std::vector<Failure> failures;      // of one that fell
  std::string difference;             // of one that is not deterministic
  std::string cause;                  // `proof` as text; may be empty
  std::string replay;                 // the command that does it again
  std::vector<std::string> unplaced;  // of an unproven one: which job was never placed, and why
  std::uint64_t trace_hash = 0;
  std::uint64_t events = 0;
  std::size_t servers = 0;
  std::size_t clients = 0;
  core::Duration virtual_time{};
  double wall_seconds = 0;
  VisitsByName visits{};
  std::optional<Proof> proof{};  // of one that fell
  std::string serve{};           // the command that serves the moment before the failure
};

/// A coverage point that was required and not reached, and where: "file:line:column".
struct NeverReached {
  std::string point;
  std::string place;
  bool only_late = false;  // it was reached, but only after `until`

  std::string text() const { return only_late ? point + " (only after `until`, when the faults had ended)" : point; }
};

/// A job that no run of the scenario placed.
struct NeverPlaced {
  std::string what;    // "job web was never placed: ..."
  std::string replay;  // the command that shows it
};

struct ScenarioOutcome {
  std::string name;
  std::string file;
  std::string about;
  std::string wrong;              // the scenario's own fault: nothing was run
  std::vector<SeedOutcome> kept;  // one of each way not to hold; a single run that held, too
  std::uint64_t held = 0;
  std::uint64_t unproven = 0;
  std::uint64_t fell = 0;
  std::uint64_t not_deterministic = 0;
  bool cut_short = false;  // fewer seeds were run than were asked for, or somebody interrupted it
  std::vector<NeverReached> coverage_missing;
  std::vector<NeverPlaced> never_placed;
  std::map<std::string, std::uint64_t> coverage;
  double wall_seconds = 0;
  double node_seconds = 0;  // virtual, of all nodes
  VisitsByName visits{};    // the worst of each visitor

  std::uint64_t seeds() const { return held + unproven + fell + not_deterministic; }
  /// A campaign that ended early has no `never_placed`, but must not pass for one that held if none of its runs did.
  bool is_unproven() const { return !never_placed.empty() || (unproven > 0 && unproven == seeds()); }
  bool passed() const {
    return wrong.empty() && fell == 0 && not_deterministic == 0 && coverage_missing.empty() && never_placed.empty() &&
           !cut_short;
  }
};

struct Report {
  std::string version;
  std::vector<ScenarioOutcome> scenarios;
};

}  // namespace simulator::report
