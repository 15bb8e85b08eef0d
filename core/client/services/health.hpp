// Is an allocation healthy? Deployments, and drains of other nodes, go on when enough are.
//
// It is healthy once its tasks have run, and its checks have passed, for `min_healthy_time` without a break; it is not
// when one of its tasks has ended, or when `healthy_deadline` is over. That is said once, and then nobody looks again.
#pragma once

#include <algorithm>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "core/client/services/check.hpp"
#include "core/model/allocation.hpp"

namespace core::client {

class Health {
 public:
  struct Rules {
    Duration min_healthy_time{};
    Duration healthy_deadline{};
    bool use_checks = false;
    std::string deployment;  // empty: the rules are those for migrations
    friend bool operator==(const Rules&, const Rules&) = default;
  };
  struct Verdict {
    bool healthy = false;
    std::map<std::string, std::string> reasons{};  // why not, by task; of deployments only
  };

  /// How the allocation's health is found out. Nothing: it is known, people say it, or nobody wants to know.
  static std::optional<Rules> rules_of(const model::Allocation& alloc);

  Health(Now now, Rules rules) : rules_(std::move(rules)), deadline_(now.instant + rules_.healthy_deadline) {}
  const Rules& rules() const { return rules_; }

  /// How the tasks are, and what has come of the checks. Nothing: it is not clear yet.
  std::optional<Verdict> look(Now now, const model::Allocation& alloc, const std::vector<const CheckResult*>& checks);
  Instant deadline() const { return std::min(deadline_, healthy_at_); }

 private:
  enum class Tasks { ended, starting, run };
  Tasks tasks_of(const model::Allocation& alloc, const model::TaskGroup& group, WallTime& last_start) const;
  Verdict unhealthy(Now now, const model::Allocation& alloc, const model::TaskGroup& group,
                    const std::vector<const CheckResult*>& checks) const;
  std::string reason(Now now, const model::Task& task, const model::TaskState& state,
                     const std::vector<const CheckResult*>& checks) const;

  Rules rules_;
  Instant deadline_;
  WallTime last_start_;  // of the tasks, while all run
  Instant tasks_since_ = Instant::never();
  Instant checks_since_ = Instant::never();
  Instant healthy_at_ = Instant::never();
};

}  // namespace core::client
