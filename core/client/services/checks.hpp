// The checks that a client runs itself, of all its allocations: when each is due, and what came of it.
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

  struct Outcome {
    std::string alloc_id;
    std::string check_id;
    CheckStatus status = CheckStatus::unknown;  // unknown: it asks something else now, and its result is void
    Instant asked_at{};
  };

  /// These are the checks of an allocation from now on; what was known of them stays known. None: it is not checked.
  void set(Turn& turn, const std::string& alloc_id, std::vector<Check> checks);
  void wake(Turn& turn);
  /// The next try of a check that is not under way comes no later than `when`.
  void ask_by(const std::string& alloc_id, const std::string& check_id, Instant when);
  /// Since the last call, in their order.
  std::vector<Outcome> take_outcomes() { return std::exchange(outcomes_, {}); }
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
    bool silent = false;  // the last answer did not come in time
  };
  /// What is due, the earliest first.
  using Queue = std::set<std::pair<Instant, Number>>;

  void add(Turn& turn, const std::string& alloc_id, Check check);
  void remove(Number number);
  void replace(Turn& turn, Number number, Check check);
  void ask(Turn& turn, Number number);
  void send(Turn& turn, Number number, One& one);
  template <class Answer>
  void answered(Turn& turn, Number number, const Answer& answer);
  void found(Now now, Number number, const Finding& finding);
  bool has_place(bool silent) const { return under_way_[silent] < (silent ? max_silent_under_way : max_under_way); }
  void put_due(Instant when, Number number);

  Calls::Owner calls_;
  std::map<Number, One> all_;
  std::map<std::string, std::map<std::string, Number>> allocs_;  // by allocation and the check's id
  std::vector<Outcome> outcomes_;
  std::array<Queue, 2> due_;  // the second: of those that were silent
  std::array<std::size_t, 2> under_way_{};
  Number last_ = 0;
};

}  // namespace core::client
