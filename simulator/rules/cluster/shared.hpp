// SHARED: in every region, replicated objects such as policies and global tokens eventually match those in the
// authoritative region.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <utility>

#include "simulator/rules/checker.hpp"

namespace simulator::checkers {

class Shared final : public Checker {
 public:
  /// Checks one region. Does nothing if ACLs are disabled or the region is the authoritative one.
  Shared(const Cluster& cluster, std::size_t region);
  std::string_view invariant() const override { return "SHARED"; }
  std::optional<std::string> at_intervals(const Round& round) override;

  /// Time allowed for replication once both regions are healthy and connected and writes have stopped. Gossip takes
  /// half a minute to reconnect, and a leader may wait as long again before it retries.
  static constexpr core::Duration patience{150'000'000'000};

 private:
  /// Maps each row's name to its hash.
  using Rows = std::map<std::string, std::uint64_t>;
  static Rows rows_of(const core::state::State& state);

  std::size_t region_;
  std::optional<std::size_t> authority_;
  std::uint64_t written_ = 0;  // index of the last replicated write in the authoritative region
  TrueTime calm_since_;
  bool looked_ = false;  // whether the regions were compared since that write
};

}  // namespace simulator::checkers
