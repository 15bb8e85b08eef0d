// Runs the checks of the allocations' services (checks.hpp), and acts on them: it restarts tasks whose checks fail, and
// decides whether each allocation is healthy (health.hpp).
#pragma once

#include <map>
#include <set>
#include <string>
#include <vector>

#include "core/client/alloc/allocations.hpp"
#include "core/client/services/checks.hpp"
#include "core/client/services/health.hpp"

namespace core::client {

class HealthWatch {
 public:
  HealthWatch(const Config& config, Calls& calls, Allocations& allocs)
      : config_(config), allocs_(allocs), checks_(calls) {}

  void on(Turn&, const AllocChanged& changed) { changed_.insert(changed.alloc_id); }
  void on(Turn&, const AllocRemoved& removed) { changed_.insert(removed.alloc_id); }
  void wake(Turn& turn);
  Instant deadline() const;

  /// By the checks' IDs.
  std::vector<CheckResult> results(const std::string& alloc_id) const;

 private:
  void follow(Turn& turn, const std::string& alloc_id);
  void judge_health(Turn& turn, const std::string& alloc_id);

  const Config& config_;
  Allocations& allocs_;
  Checks checks_;
  std::map<std::string, Health> undecided_;  // the allocations whose health is not known yet
  std::set<std::string> changed_;            // allocations that may have other checks now
};

}  // namespace core::client
