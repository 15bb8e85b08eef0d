// Checks all rules (promises) of the manual in one region.
//
// The owner reports each committed command, operator request and process event, and calls look() every few seconds.
// Commands are applied to a private copy of the state, so the checkers see the rows before and after each command.
//
// After a snapshot restore, every rule starts again from the restored state.
//
// Liveness is checked only while the cluster is calm (no faults, one leader). Work that stays pending for
// Terms::patience of continuous calm is a violation.
#pragma once

#include <cstdint>
#include <deque>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "simulator/rules/jobs/promise.hpp"
#include "simulator/rules/rule_set.hpp"

namespace simulator::promises {

using Broken = checkers::Unwell;

/// The names of the invariants, in the order in which they are checked.
std::vector<std::string_view> invariants();

class Promises {
 public:
  /// `hosts` must outlive this object. If `only` is not empty, only the rule of that name is checked.
  Promises(const Terms& terms, const Hosts& hosts, std::string_view only = {});
  Promises(const Promises&) = delete;
  Promises& operator=(const Promises&) = delete;
  ~Promises();

  /// Call once per command, in log order.
  void committed(WallTime now, std::uint64_t log_index, const core::state::Command& command);
  /// Like committed(), for an owner that has already applied the command. `state` is the resulting state.
  void applied(WallTime now, const core::state::Command& command, const core::state::Applied& result, State state);
  /// Starts every rule again from this state. applied() calls it after a snapshot restore.
  void restart(WallTime now, State restored);
  /// Returns the history, in which the caller records operator requests.
  Past& past() { return past_; }
  void starting(WallTime now, const Process& process);
  void signalled(WallTime now, const Process& process, std::int32_t signal);
  /// Like starting(), for a machine that follows another state than this. The rules count the start, and judge nothing.
  void starting_elsewhere(WallTime now, const Process& process);
  void ended(WallTime now, const Process& process, bool well);
  /// Runs the liveness checks. `is_calm` means that there was no fault and no leader change since the last call.
  void look(WallTime now, bool is_calm);
  /// Like look(), but skips the visit to all rows during faults, and until `interval` after the last visit unless work
  /// has been pending for that long.
  void look_sparsely(WallTime now, bool is_calm, Duration interval);

  /// Call when a clock has jumped. The error stays, because rows keep the times of that clock.
  void allow_clock_error(Duration error) { terms_.clock_error = std::max(terms_.clock_error, error); }

  /// The first promise that was broken.
  const std::optional<checkers::Violation>& broken() const { return broken_; }
  /// Returns the work that was pending at the last call to look().
  std::vector<Broken> debts() const;
  const State& state() const { return state_; }

 private:
  Moment moment(WallTime now);
  std::uint64_t oldest_index_for(const core::state::Command& command);
  template <class Ask>
  void ask_all(checkers::Hook hook, const Ask& ask);
  void make_rules();
  void list_rows();

  Terms terms_;
  const Hosts& hosts_;
  Past past_;
  const std::string only_;
  checkers::RuleSet rules_;
  State state_;
  std::deque<EarlierState> earlier_;
  std::map<std::string, std::uint64_t> last_plans_;  // index of each job's last plan

  std::uint64_t listed_at_ = 0;  // index of the state that the cached groups and nodes come from
  std::vector<Group> groups_;
  std::vector<Ref<model::Node>> nodes_;

  WallTime calm_since_{0};
  WallTime looked_at_{0};
  // since when each piece of work has been pending, keyed by rule and description
  std::map<std::pair<std::string_view, std::string>, WallTime> owed_since_;
  std::optional<checkers::Violation> broken_;
};

}  // namespace simulator::promises
