// Schedules the health checks that the client runs itself, for all allocations, and stores their results.
//
// Each check has at most one request in flight and runs again one interval after its response. First runs are
// staggered. Checks that timed out last time have a separate concurrency limit, so hanging checks cannot delay the
// others. A run for which the agent itself lacks the resources is no result: the check keeps its status.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <functional>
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
  static constexpr std::size_t max_under_way = 256;         // concurrency limit for responsive checks
  static constexpr std::size_t max_silent_under_way = 256;  // concurrency limit for checks that timed out last time

  explicit Checks(Calls& calls) : calls_(calls) {}

  using ScriptRan = std::function<void(Turn&, const world::ProgramRan&)>;
  /// Starts a script in its task, as a call of the owner. Returns nullopt if the task cannot run one.
  using RunScript = std::function<std::optional<parts::Ticket>(Turn&, Calls::Owner&, world::RunProgram, ScriptRan)>;
  Checks(Calls& calls, RunScript run_script) : calls_(calls), run_script_(std::move(run_script)) {}

  struct Outcome {
    std::string alloc_id;
    std::string check_id;
    CheckStatus status = CheckStatus::unknown;  // unknown if the check changed and its result is stale
    Instant asked_at{};
    bool cannot_run = false;  // `status` and `asked_at` mean nothing
    bool is_answered = true;  // false if it has failed without an HTTP status
  };

  /// Replaces an allocation's checks. Unchanged checks keep their results. An empty list stops checking the allocation.
  void set(Turn& turn, const std::string& alloc_id, std::vector<Check> checks);
  void wake(Turn& turn);
  /// Schedules the check to run no later than `when`, unless it is already running.
  void ask_by(const std::string& alloc_id, const std::string& check_id, Instant when);
  /// Returns the outcomes since the last call, in order.
  std::vector<Outcome> take_outcomes() { return std::exchange(outcomes_, {}); }
  Instant deadline() const;

  bool has(const std::string& alloc_id) const { return allocs_.contains(alloc_id); }
  /// Returns the allocation's check results, sorted by check ID.
  std::vector<const CheckResult*> results(const std::string& alloc_id) const;

 private:
  using Number = std::uint64_t;
  struct One {
    std::string alloc_id;
    Check check;
    CheckResult result;
    Instant due{};
    std::optional<parts::Ticket> asked{};  // the call in flight
    CheckQuestion question{};              // the request in flight, which may differ after a redirect
    Instant asked_at{};
    std::uint32_t redirects = 0;
    std::optional<bool> passes{};  // the status
    bool succeeded = false;        // the last result
    std::int32_t streak = 0;       // how many equal results there were in a row
    bool silent = false;           // the last run timed out
  };
  /// Scheduled checks, earliest first.
  using Queue = std::set<std::pair<Instant, Number>>;

  void add(Turn& turn, const std::string& alloc_id, Check check);
  void remove(Number number);
  void replace(Turn& turn, Number number, Check check);
  void ask(Turn& turn, Number number);
  void send(Turn& turn, Number number, One& one);
  template <class Answer>
  void answered(Turn& turn, Number number, const Answer& answer);
  void found(Now now, Number number, const Finding& finding);
  void not_run(Now now, Number number, const std::string& error);
  bool has_place(bool silent) const { return under_way_[silent] < (silent ? max_silent_under_way : max_under_way); }
  void put_due(Instant when, Number number);

  Calls::Owner calls_;
  RunScript run_script_;
  std::map<Number, One> all_;
  std::map<std::string, std::map<std::string, Number>> allocs_;  // by allocation ID and check ID
  std::vector<Outcome> outcomes_;
  std::array<Queue, 2> due_;  // the second queue is for checks that timed out last time
  std::array<std::size_t, 2> under_way_{};
  Number last_ = 0;
};

}  // namespace core::client
