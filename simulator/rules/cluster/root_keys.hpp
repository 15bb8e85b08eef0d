// KEYS: a region has one active root key. It is rotated when its age reaches `root_key_rotation_threshold`, or earlier
// at an operator's request. A key is removed once it is old enough and unused, and not before.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <utility>

#include "simulator/rules/checker.hpp"
#include "simulator/scenario/scenario.hpp"

namespace simulator::checkers {

class RootKeys final : public Checker {
 public:
  RootKeys(std::size_t region, const Scenario& scenario);
  std::string_view invariant() const override { return "KEYS"; }
  std::optional<std::string> at_intervals(const Round& round) override;

 private:
  using Keys = std::map<std::string, core::state::Ref<core::model::RootKey>>;

  std::optional<std::string> judge_change(core::WallTime now, const Keys& keys) const;
  std::optional<std::string> overdue(core::WallTime now, const core::state::State& state) const;

  const std::size_t region_;
  bool is_judged_ = false;  // the run is long enough for rotation and its clocks are accurate
  bool has_operators_ = false;
  bool has_transit_ = false;  // key operations wait for Vault
  core::Duration interval_{};
  core::Duration rotation_{};
  core::Duration collection_{};
  Keys keys_;
  std::uint64_t index_ = 0;  // index of the state that `keys_` was read from
  // The key operation that is overdue, and the time when it was first seen as overdue under the current leader.
  std::optional<std::pair<std::string, TrueTime>> late_;
  std::optional<std::pair<NodeId, core::raft::Term>> leader_;
};

}  // namespace simulator::checkers
