// Is an allocation healthy? Deployments, and drains of other nodes, go on when enough are.
//
// It is healthy once its tasks have run, and its checks of both providers have passed, for `min_healthy_time` without a
// break; it is not when one of its tasks has ended, or when `healthy_deadline` is over. That is said once, and then
// nobody looks again.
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
    std::string deployment;  // empty: the rules are those for migrations
    friend bool operator==(const Rules&, const Rules&) = default;
  };
  struct Verdict {
    bool healthy = false;
    std::map<std::string, std::string> reasons{};  // why not, by task; of deployments only
  };
  /// What counts beside the states of the tasks.
  struct Evidence {
    std::vector<const WatchedCheck*> checks{};
    bool is_withdrawn = false;  // services are not registered, for a task is about to end: `checks` may lack some
  };

  /// How the allocation's health is found out. Nothing: it is known, people say it, or nobody wants to know.
  static std::optional<Rules> rules_of(const model::Allocation& alloc);

  Health(Now now, Rules rules) : rules_(std::move(rules)), deadline_(now.instant + rules_.healthy_deadline) {}
  const Rules& rules() const { return rules_; }

  /// Nothing: it is not clear yet. Look again at the deadline, and whenever a task or a check has news.
  std::optional<Verdict> look(Now now, const model::Allocation& alloc, const Evidence& evidence);
  Instant deadline() const { return std::min(deadline_, healthy_at_); }

 private:
  enum class Tasks { ended, starting, run };
  Tasks tasks_of(const model::Allocation& alloc, const model::TaskGroup& group, WallTime& last_start) const;
  Verdict unhealthy(Now now, const model::Allocation& alloc, const model::TaskGroup& group,
                    const Evidence& evidence) const;
  std::string reason(Now now, const model::Task& task, const model::TaskState& state, const Evidence& evidence) const;

  Rules rules_;
  Instant deadline_;
  WallTime last_start_;  // of the tasks, while all run
  Instant tasks_since_ = Instant::never();
  Instant checks_since_ = Instant::never();
  Instant healthy_at_ = Instant::never();
};

}  // namespace core::client
