// KEYS: a region has one active root key. It is rotated when it is `root_key_rotation_threshold` old, and not sooner
// unless an operator asks. A key is not removed while it is young, and is removed when nothing needs it any more.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <utility>

#include "simulator/checkers/checker.hpp"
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
  bool is_judged_ = false;  // keys can grow old within the run, and the clocks are right
  bool has_operators_ = false;
  core::Duration interval_{};
  core::Duration rotation_{};
  core::Duration collection_{};
  Keys keys_;
  std::uint64_t index_ = 0;                               // of the state that has those
  std::optional<std::pair<std::string, TrueTime>> late_;  // what is overdue, and since when under this leader
  std::optional<std::pair<NodeId, core::raft::Term>> leader_;
};

}  // namespace simulator::checkers
