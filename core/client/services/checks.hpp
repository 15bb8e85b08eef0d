// The health checks of all allocations of one client: when each is due, what came of it, and whose task has to start
// again because of it (`check_restart`).
//
// A check is asked once at a time, and again an interval after its answer. The first tries of checks that begin
// together are spread. Those whose last answer did not come in time have places of their own, so that however many of
// them hang, the others are asked when they are due.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "core/base/rng.hpp"
#include "core/client/calls.hpp"
#include "core/client/services/check.hpp"

namespace core::client {

class Checks {
 public:
  static constexpr std::size_t max_under_way = 256;         // at the same time, of checks that are answered in time
  static constexpr std::size_t max_silent_under_way = 256;  // ... and of those whose last answer was late

  explicit Checks(Calls& calls) : calls_(calls) {}

  /// A check has failed as often as its job allows.
  struct RestartWanted {
    std::string alloc_id;
    std::string task;  // empty: all that run
    std::string check;
  };

  /// These are the checks of an allocation from now on; what was known of them stays known. None: it is not checked.
  void set(Turn& turn, const std::string& alloc_id, std::vector<Check> checks);
  void wake(Turn& turn);
  /// The allocations of which a check has a new result.
  std::set<std::string> take_answered() { return std::exchange(answered_, {}); }
  std::vector<RestartWanted> take_restarts() { return std::exchange(restarts_, {}); }
  Instant deadline() const;

  bool has(const std::string& alloc_id) const { return allocs_.contains(alloc_id); }
  /// By id.
  std::vector<const CheckResult*> results(const std::string& alloc_id) const;

 private:
  using Number = std::uint64_t;
  struct One {
    std::string alloc_id;
    Check check;
    CheckResult result;
    Instant due{};
    std::optional<parts::Ticket> asked{};  // under way
    CheckQuestion question{};              // ... as it was asked: a redirect's may be another
    Instant asked_at{};
    std::uint32_t redirects = 0;
    bool silent = false;                    // the last answer did not come in time
    std::int32_t failures = 0;              // in a row, since the grace of the task's run
    bool restarting = false;                // ... which were too many
    Instant grace_ends = Instant::never();  // never: nothing runs that could be started again
  };
  /// What is due, the earliest first.
  using Queue = std::set<std::pair<Instant, Number>>;

  void add(Turn& turn, const std::string& alloc_id, Check check);
  void remove(Number number);
  void replace(Now now, Number number, Check check);
  void watch_run(Now now, One& one, std::optional<WallTime> runs_since);
  void ask(Turn& turn, Number number);
  void send(Turn& turn, Number number, One& one);
  template <class Answer>
  void answered(Turn& turn, Number number, const Answer& answer);
  void found(Now now, Number number, const Finding& finding);
  void count_failure(One& one);
  bool has_place(bool silent) const { return under_way_[silent] < (silent ? max_silent_under_way : max_under_way); }
  void put_due(Instant when, Number number);

  Calls::Owner calls_;
  std::map<Number, One> all_;
  std::map<std::string, std::map<std::string, Number>> allocs_;  // by allocation and the check's id
  std::set<std::string> answered_;
  std::array<Queue, 2> due_;  // the second: of those that were silent
  std::array<std::size_t, 2> under_way_{};
  std::vector<RestartWanted> restarts_;
  Number last_ = 0;
};

}  // namespace core::client
