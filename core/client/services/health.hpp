// Determines whether an allocation is healthy. Deployments and node drains proceed when enough allocations are healthy.
//
// An allocation is healthy once its tasks have run and, if required, its checks have passed continuously for
// `min_healthy_time`. It is unhealthy if a task fails, a long-running task exits, or `healthy_deadline` passes. The
// result is final. An allocation that is stopped before then gets no result. While the agent cannot run a check that
// counts, nothing is decided about running tasks, and the deadline stands still.
#pragma once

#include <algorithm>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "core/client/services/watched_check.hpp"
#include "core/model/allocation.hpp"

namespace core::client {

class Health {
 public:
  struct Rules {
    Duration min_healthy_time{};
    Duration healthy_deadline{};
    bool use_checks = false;
    std::string deployment;  // empty if the rules come from the `migrate` block
    friend bool operator==(const Rules&, const Rules&) = default;
  };
  struct Verdict {
    bool healthy = false;
    std::map<std::string, std::string> reasons{};  // why each task is unhealthy; set only for deployments
  };
  /// The inputs to the health decision, other than the task states.
  struct Evidence {
    std::vector<const WatchedCheck*> checks{};
    bool is_withdrawn = false;  // services are deregistered because a task is stopping, so `checks` may be incomplete
  };

  /// Returns the allocation's health rules, or nullopt if its health is already set, is set manually, or is not needed.
  static std::optional<Rules> rules_of(const model::Allocation& alloc);

  Health(Now now, Rules rules) : rules_(std::move(rules)), deadline_(now.instant + rules_.healthy_deadline) {}
  const Rules& rules() const { return rules_; }

  /// Returns nullopt while health is undecided. Call again at the deadline and whenever a task or check changes.
  std::optional<Verdict> look(Now now, const model::Allocation& alloc, const Evidence& evidence);
  Instant deadline() const { return paused_at_ ? Instant::never() : std::min(deadline_, healthy_at_); }

 private:
  enum class Tasks { ended, starting, run };
  Tasks tasks_of(const model::Allocation& alloc, const model::TaskGroup& group, WallTime& last_start) const;
  Verdict unhealthy(Now now, const model::Allocation& alloc, const model::TaskGroup& group,
                    const Evidence& evidence) const;
  std::string reason(Now now, const model::Task& task, const model::TaskState& state, const Evidence& evidence) const;

  Rules rules_;
  Instant deadline_;
  WallTime last_start_;  // the latest task start time, while all tasks are running
  Instant tasks_since_ = Instant::never();
  Instant checks_since_ = Instant::never();
  Instant healthy_at_ = Instant::never();
  std::optional<Instant> paused_at_;
};

}  // namespace core::client
