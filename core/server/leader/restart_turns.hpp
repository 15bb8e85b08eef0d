// Decides which allocations of one group may restart for a changed template (rolling_restarts.hpp).
//
// - An allocation that serves gets a turn only while fewer than `max_parallel` instances are out of service, for
// whatever reason. Drains and deployments go first.
// - An allocation that does not serve gets a turn at once, because it may need the new value to recover.
// - A turn ends when the allocation has served for `min_healthy_time`, or when its node is unreachable.
// - After `healthy_deadline` without progress, the waiting allocations are told why the roll has halted.
//
// Only timers are kept here. A new leader starts them again, so it waits longer and never less.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "core/base/time.hpp"
#include "core/state/state.hpp"

namespace core::server {

/// The lowest `max_parallel` among the allocation's tasks that wait for a turn, or 0 if none waits.
std::int32_t restart_limit_of(const model::Allocation& alloc);

class RestartTurns {
 public:
  using Allocs = std::vector<const model::Allocation*>;
  struct Decision {
    std::map<std::string, model::RestartTurn> changes;  // by allocation ID
    Instant look_again_at = Instant::never();           // unless the job's rows change earlier
  };

  /// `allocs` are all allocations of the group.
  Decision decide(Now now, const state::State& state, const model::Job& job, const model::TaskGroup& group,
                  const Allocs& allocs);

 private:
  struct Survey;
  struct Steady {
    std::uint64_t restarts = 0;  // of all tasks
    Instant at;                  // when the allocation has served for `min_healthy_time`
  };

  void add(Survey& survey, const model::Allocation& alloc) const;
  bool is_steady(Survey& survey, const model::Allocation& alloc) const;
  void note_holder(Survey& survey, const model::Allocation& alloc) const;
  void give_turns(Survey& survey);

  std::map<std::string, Steady> steady_;   // serving allocations, by ID
  std::map<std::string, Instant> due_at_;  // when each allocation with a turn must be back, by ID
  std::optional<Instant> halt_at_;         // unset before the first decision
};

}  // namespace core::server
