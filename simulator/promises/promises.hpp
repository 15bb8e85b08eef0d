// All promises of the job reference, checked over one region.
//
// Its owner tells it of each committed command, of operators' requests and of processes, and calls look() every few
// seconds. It applies the commands to a state of its own, so that the checkers see the rows before and after each.
//
// Progress is judged only while the cluster is calm: a debt that stays for Terms::patience of unbroken calm is a
// violation.
#pragma once

#include <cstdint>
#include <deque>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "simulator/promises/promise.hpp"

namespace simulator::promises {

struct Broken {
  std::string invariant;
  std::string what;
};

/// The names of the invariants, in the order in which they are checked.
std::vector<std::string_view> invariants();

class Promises {
 public:
  /// `hosts` outlives it.
  Promises(const Terms& terms, const Hosts& hosts);
  Promises(const Promises&) = delete;
  Promises& operator=(const Promises&) = delete;
  ~Promises();

  /// Each command once, in the order of the log.
  void committed(WallTime now, std::uint64_t log_index, const core::state::Command& command);
  /// The same for an owner that has applied it: `state` is the state after it.
  void applied(WallTime now, const core::state::Command& command, const core::state::Applied& result, State state);
  /// For what operators do.
  Past& past() { return past_; }
  void starting(WallTime now, const Process& process);
  void signalled(WallTime now, const Process& process, std::int32_t signal);
  void ended(WallTime now, const Process& process, bool well);
  /// `is_calm`: no fault has been felt, and one server has led, since the last look.
  void look(WallTime now, bool is_calm);

  /// The first promise that was broken.
  const std::optional<Broken>& broken() const { return broken_; }
  /// What was owed at the last look.
  std::vector<Broken> debts() const;
  const State& state() const { return state_; }

 private:
  Moment moment(WallTime now);
  std::uint64_t oldest_index_for(const core::state::Command& command);
  template <class Ask>
  void ask_all(const Ask& ask);

  const Terms terms_;
  const Hosts& hosts_;
  Past past_;
  std::vector<std::unique_ptr<Promise>> promises_;
  State state_;
  std::deque<EarlierState> earlier_;
  std::map<std::string, std::uint64_t> last_plans_;  // by job: the index of its last plan
  bool is_restored_ = false;                         // a saved state took the place of the history: nothing is judged

  std::uint64_t listed_at_ = 0;  // the index of the state that these two are of
  std::vector<Group> groups_;
  std::vector<Ref<model::Node>> nodes_;

  WallTime calm_since_{0};
  std::map<std::pair<std::size_t, std::string>, WallTime> owed_since_;  // by promise and sentence
  std::optional<Broken> broken_;
};

}  // namespace simulator::promises
