// The roster of a group: the standing of each instance, and whether one may be taken out of service now. It is derived
// from the state for one decision, and never stored. All arithmetic on `max_parallel` is here. It has two rules:
//
// - At most `max_parallel` disruptions are under way.
// - An instance that serves is taken only if `count - max_parallel` others go on serving. It does not matter why the
//   rest are out of service, so updates, migrations and restarts cannot add up.
//
// A drain's deadline, an operator's stop and preemption do not ask.
#pragma once

#include <expected>
#include <map>
#include <span>

#include "core/state/state.hpp"

namespace core::scheduler {

using AllocList = std::vector<const model::Allocation*>;

class Roster {
 public:
  /// Selects the `max_parallel` and `health_check` that apply. A lower count must leave the whole count in service.
  enum class Purpose { update, migration, restart, lower_count };

  /// In the order in which instances are taken.
  enum class Standing {
    incoming,     // a replacement whose old allocation still holds the instance
    failed,       // it has ended, and has no replacement
    failing,      // its tasks are not up, a check does not pass, or it has a turn to restart
    flapping,     // its checks pass now and then, so it is better than no instance
    unreachable,  // its node is silent, so it may or may not serve
    leaving,      // it has been taken, but may still run
    unproven,     // it serves, but has not been found healthy
    serving,
  };

  struct Instance {
    const model::Allocation* alloc = nullptr;  // points into the state
    Standing standing = Standing::failed;      // as the roster's purpose judges it
    bool is_under_way = false;  // a disruption of this purpose has begun, and the instance has not recovered yet
    bool is_extra = false;      // an unpromoted canary, which makes up for no instance
  };

  struct Obstacle {
    /// The most specific comes first. `missing` and `forbidden` (`max_parallel` is 0) name no allocation.
    enum class Kind { forbidden, unhealthy, recovering, not_serving, unproven, leaving, missing };
    Kind kind = Kind::missing;
    const model::Allocation* alloc = nullptr;  // the one to wait for
    std::string text{};                        // a clause for people
  };

  /// `allocs` are the group's allocations, without those that the caller is about to stop or replace anyway. `job` is
  /// the current version. The references must outlive the roster.
  Roster(const state::State& state, const model::Job& job, const model::TaskGroup& group, Purpose purpose,
         std::span<const model::Allocation* const> allocs);

  /// By allocation ID. Stopped allocations have no entry.
  const std::map<std::string_view, Instance>& instances() const { return instances_; }

  /// Grants a disruption and counts it, or names the obstacle.
  std::expected<void, Obstacle> take(const model::Allocation& alloc);
  /// What a disruption of the allocation waits for, if it must wait.
  Obstacle obstacle_for(const model::Allocation& alloc) const;
  /// Takes as many as possible, in the order of in_order(), and returns them.
  AllocList take_some(AllocList candidates);
  /// Sorts by standing, and then puts first those whose absence suits the spreads and affinities best. It is stable.
  AllocList in_order(AllocList candidates) const;

  /// These add what the caller knows and the state does not show.
  void correct(const model::Allocation& alloc, Standing standing, bool is_under_way);
  void add_placements(std::int64_t count);
  /// A system job cannot update this node, so nothing waits for it.
  void leave_out(const model::Allocation& alloc);

 private:
  Instance judge(const model::Allocation& alloc) const;
  Standing standing_of(const model::Allocation& alloc) const;
  void count(const Instance& instance, int by);
  std::int64_t limit_for(const model::Allocation& alloc) const;
  bool grant(const model::Allocation& alloc);

  const state::State& state_;
  const model::Job& job_;
  const model::TaskGroup& group_;
  const Purpose purpose_;
  std::string_view deployment_id_;  // of the current version, while it is active
  std::map<std::string_view, Instance> instances_;
  std::int64_t wanted_ = 0;     // the count; for a system job, the reachable nodes that have the group
  std::int64_t serving_ = 0;    // instances with that standing, without extras
  std::int64_t unproven_ = 0;   // the same
  std::int64_t flapping_ = 0;   // the same
  std::int64_t under_way_ = 0;  // instances with that flag, and the caller's placements
  const model::Allocation* unhealthy_ = nullptr;  // has missed its deadline in the deployment, which halts an update
};

/// The allocations of a job by group, including those that have ended.
std::map<std::string_view, AllocList> allocs_by_group(const state::State& state, const model::Job& job);

/// Returns the allocations that stand for a job's instances: those that have not ended on their client, and the last
/// one of each instance that has ended without a replacement. `allocs` may be of several groups.
AllocList current_allocs(const model::Job& job, AllocList allocs);

/// The lowest `max_parallel` among the allocation's tasks that wait for a turn to restart, or 0 if none waits.
std::int32_t restart_limit(const model::Allocation& alloc);
/// How many instances a migration leaves in service.
std::int32_t min_serving(const model::TaskGroup& group);
/// A system job's `canary` is a percentage of the nodes that change.
std::int32_t system_canaries(const model::UpdateStrategy& update, std::int64_t changing);

}  // namespace core::scheduler
