// Watches the service checks of all allocations. Restarts tasks whose checks fail (failure_count.hpp), determines
// allocation health (health.hpp), and tells each allocation which checks do not pass (serving_checks.hpp).
//
// The client runs checks with provider "nomad" (checks.hpp) and reads the status of Consul checks from Consul. Without
// Consul, the client also runs the Consul checks.
#pragma once

#include <map>
#include <set>
#include <string>
#include <vector>

#include "core/client/alloc/allocations.hpp"
#include "core/client/deadlines.hpp"
#include "core/client/services/checks.hpp"
#include "core/client/services/consul_sync.hpp"
#include "core/client/services/failure_count.hpp"
#include "core/client/services/health.hpp"
#include "core/client/services/serving_checks.hpp"

namespace core::client {

class HealthWatch {
 public:
  HealthWatch(const Config& config, Calls& calls, Allocations& allocs, ConsulSync& consul)
      : config_(config),
        allocs_(allocs),
        consul_(consul),
        checks_(calls, std::bind_front(&ConsulSync::run_in_task, &consul)) {}

  using Hooks = parts::Hooks<parts::Timer, AllocChanged, AllocRemoved, ConsulChecksRead>;
  void on(Turn&, const AllocChanged& changed) { changed_.insert(changed.alloc_id); }
  void on(Turn&, const AllocRemoved& removed) { changed_.insert(removed.alloc_id); }
  void on(Turn&, const ConsulChecksRead&);
  void wake(Turn& turn);
  Instant deadline() const;

  /// Returns the results of checks with provider "nomad", sorted by check ID.
  std::vector<CheckResult> results(const std::string& alloc_id) const;

 private:
  struct Followed {
    WatchedCheck check;
    FailureCount failures;
  };

  void follow(Turn& turn, const std::string& alloc_id);
  void follow_health(Turn& turn, const std::string& alloc_id, const AllocRunner* runner);
  void read_consul(Turn& turn, std::set<std::string>& to_judge);
  void take_outcome(Turn& turn, const Checks::Outcome& outcome);
  void take_status(Turn& turn, const std::string& alloc_id, Followed& one, CheckStatus status, Instant seen_at);
  void judge_health(Turn& turn, const std::string& alloc_id);
  void report_checks(Turn& turn, const std::string& alloc_id);

  const Config& config_;
  Allocations& allocs_;
  ConsulSync& consul_;
  Checks checks_;
  std::map<std::string, std::map<std::string, Followed>> followed_;  // by allocation and check ID
  std::map<std::string, Health> undecided_;                          // the allocations whose health is not known yet
  std::set<std::string> changed_;                                    // allocations whose checks may have changed
  std::map<std::string, ServingChecks> serving_;                     // the allocations that have checks
  Deadlines deadlines_;  // the earlier of those in `undecided_` and `serving_`
  bool had_consul_ = false;
  bool has_consul_news_ = false;
};

}  // namespace core::client
