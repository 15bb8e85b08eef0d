// Turns the check results of one allocation into the `unhealthy_checks` that the servers get.
//
// - A check is pending until it passes in the current run of its tasks.
// - A failure counts at once. A check that recovers after repeated failures is flapping until one result has lasted for
//   a hold, which grows with each failure. Results that alternate faster cause no more reports.
// - A warning counts as passing, as in Consul's DNS. An unknown status changes nothing.
// - Consul shows a check as critical until its first run, for example after Consul has lost its state. That is no
//   failure.
// - A check that appears while the allocation serves counts as passing until its first result. Otherwise an agent
//   restart, or an in-place update of all instances, would take working instances out of service.
#pragma once

#include <cstddef>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <tuple>
#include <vector>

#include "core/client/alloc/alloc_runner.hpp"
#include "core/client/services/watched_check.hpp"

namespace core::client {

class ServingChecks {
 public:
  /// Call when the allocation has changed, with all its watched checks.
  void follow(Instant now, const AllocRunner& runner, std::span<const WatchedCheck> checks);
  /// Call when `check` has a new status.
  void take(Instant now, const WatchedCheck& check);
  /// Ends the holds that last until `time` or earlier.
  void recover_until(Instant time);
  /// When the next hold ends.
  Instant deadline() const;

  bool empty() const { return entries_.empty(); }
  std::vector<model::UnhealthyCheck> unhealthy() const;

 private:
  enum class Verdict { pending, passing, failing, flapping };
  struct Entry {
    std::string check_id{};
    Verdict verdict = Verdict::pending;
    std::optional<WallTime> run{};  // unset while its tasks are not up
    Instant run_seen_at{};
    bool may_be_stale = false;  // Consul may report a passing status that no probe of this run has produced
    std::size_t failures = 0;   // since it last passed for a long time
    Instant passes_since{};
    Instant settles_at = Instant::never();  // when a flapping check gets the verdict `last_result`
    Verdict last_result = Verdict::pending;
    bool is_ignored = false;
    std::string service_id{};
    Instant unknown_at{};  // when it last had no status
  };
  /// Service, check, task, and a number for equal names. The ID is no key, because it changes with any setting.
  using Key = std::tuple<std::string, std::string, std::string, int>;

  static Entry first_entry(const AllocRunner& runner, const WatchedCheck& check);
  static void take_pass(Instant now, const WatchedCheck& check, Entry& entry);
  static void flap(Instant now, Verdict result, Entry& entry);
  static void take_failure(Instant now, Entry& entry);

  std::map<Key, Entry> entries_;
};

}  // namespace core::client
