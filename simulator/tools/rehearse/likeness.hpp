// Finds losses that are alike, so that a survey simulates only one of them.
//
// Two losses are alike if they remove the same servers' roles, nodes that no job can tell apart, and equally many
// instances of interchangeable groups. Groups are interchangeable if they differ only in names, commands and images.
// A group that the rest of the cluster or an expectation can tell from others is like no other group.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "simulator/tools/rehearse/survey.hpp"

namespace simulator::rehearse {

/// What a loss removes.
struct Footprint {
  std::uint64_t signature = 0;       // equal for losses that are alike
  std::vector<GroupKey> groups;      // the groups of losses that are alike correspond by position
  std::vector<std::string> members;  // their names
};

class Likeness {
 public:
  /// `replica` must outlive this object. `plot` must have no events: see is_quiet().
  Likeness(const Capture& capture, const Replica& replica, const Plot& plot);

  /// Returns true if nothing but the loss happens in the plot. Other events could tell any two nodes apart.
  static bool is_quiet(const Plot& plot);

  Footprint footprint(LossScope scope, const Selection& who) const;

  /// Rewrites the outcome of one run of the loss `from` as an outcome of the loss `to`, which has the same signature.
  /// Returns nullopt if the outcome may not hold for `to`, which must then be simulated.
  static std::optional<Outcome> transfer(const Outcome& outcome, const Footprint& from, const Footprint& to);

 private:
  struct Instance {
    GroupKey group;
    std::uint64_t signature = 0;
  };
  struct Host {
    std::uint64_t signature = 0;
    std::vector<Instance> instances;
  };

  const Replica& replica_;
  std::map<std::string, Host> hosts_;         // keyed by node ID
  std::map<GroupKey, std::uint64_t> groups_;  // their signatures
};

/// Replaces the names of the groups of `from` in `text` with those of `to`.
std::string with_groups_of(const std::string& text, const Footprint& from, const Footprint& to);

}  // namespace simulator::rehearse
