// Keeps out of the log what some server of the region could not read (README.md, "Levels"), and tells the operator what
// waits for an upgrade.
#pragma once

#include <cstdint>
#include <expected>
#include <set>
#include <string>
#include <utility>

#include "core/server/consensus/entries.hpp"
#include "core/world/world.hpp"

namespace core::server {

/// In each function, `in_log` is the level that the log has needed so far.
class LevelGate {
 public:
  /// `own_level` and `version` are those of Consensus::Config.
  LevelGate(std::uint32_t own_level, std::string version) : own_level_(own_level), version_(std::move(version)) {}

  /// The highest level that may be written.
  std::uint32_t level(std::uint32_t in_log) const;
  /// Call when the levels of the region's servers have changed.
  void know(RegionLevel region, std::uint32_t in_log, world::Effects& effects);
  /// Returns the entry's payload, or the error for whoever has proposed the command.
  std::expected<EncodedCommand, std::string> encode(state::Command command, Wish wish, std::uint32_t in_log,
                                                    world::Effects& effects);

 private:
  /// Logs each field once.
  void tell_waiting(const std::string& what, bool left_out, world::Effects& effects);

  std::uint32_t own_level_;
  std::string version_;
  RegionLevel region_;
  std::set<std::string> waiting_;  // the fields that were logged as waiting for older servers
};

}  // namespace core::server
