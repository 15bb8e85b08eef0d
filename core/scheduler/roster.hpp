// The roster of a group: the condition of each instance, and whether one may be taken out of service now. It is derived
// from the state for one decision, and never stored. All arithmetic on `max_parallel` is here. It has three rules:
//
// - At most `max_parallel` disruptions are under way.
// - An instance that serves is taken only if `count - max_parallel` others go on serving. It does not matter why the
//   rest are out of service, so updates, migrations and restarts cannot add up.
// - Nothing waits for an instance that cannot come (absences.hpp). The count is lower by one for each.
//
// What differs between the purposes is in one table (roster_policy.cpp). A drain's deadline and an operator's stop do
// not ask, and preemption only weighs its victims.
#pragma once

#include <expected>
#include <functional>
#include <map>
#include <optional>
#include <span>

#include "core/scheduler/absences.hpp"
#include "core/state/state.hpp"

namespace core::scheduler {

struct RosterPolicy;

/// What a caller has seen that the state does not show.
struct Observed {
  WallTime now{0};  // a lower count needs it, for the deadlines of drains
  /// A restart asks once for each allocation that is up whether it has been so for `min_healthy_time`. Unset: all have.
  std::function<bool(const model::Allocation&)> is_steady{};
};

class Roster {
 public:
  /// Selects the policy. `census` only counts the allocations that serve, for preemption and dependencies.
  enum class Purpose { update, migration, restart, lower_count, census };

  /// How much an instance is worth to its service, in the order in which instances are taken.
  enum class Condition {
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
    Condition condition = Condition::failed;   // as the roster's policy judges it
    bool is_under_way = false;  // a disruption of this purpose has begun, and the instance has not recovered yet
    bool is_extra = false;      // an unpromoted canary, which makes up for no instance
  };

  struct Obstacle {
    /// The most specific comes first. Three are refusals that only an operator or a deadline ends: `forbidden`
    /// (`max_parallel` is 0), `unhealthy` (the change itself has harmed an instance) and `no_node` (a migration could
    /// only stop the allocation).
    enum class Kind { forbidden, unhealthy, recovering, not_serving, unproven, leaving, missing, no_node };
    Kind kind = Kind::missing;
    const model::Allocation* alloc = nullptr;  // the one to wait for; null if the instance has none that is live
    std::string text{};                        // a clause for people
    std::string instance{};                    // its name, such as "web.web[2]"; empty only for `forbidden`
  };

  /// What a policy may read.
  struct View {
    const state::State& state;
    const model::Job& job;
    const model::TaskGroup& group;
    Observed observed;
    std::string_view deployment_id{};  // of the current version, while it is active
    std::map<std::string_view, Instance> instances{};
  };

  /// `allocs` are the group's allocations, without those that the caller is about to stop or replace anyway. `job` is
  /// the current version. The references must outlive the roster.
  Roster(const state::State& state, const model::Job& job, const model::TaskGroup& group, Purpose purpose,
         std::span<const model::Allocation* const> allocs, Observed observed = {});

  /// By allocation ID. Stopped allocations have no entry.
  const std::map<std::string_view, Instance>& instances() const { return view_.instances; }
  std::int64_t serving() const { return serving_; }
  /// How many instances must go on serving when this allocation is taken, if all can come.
  std::int64_t floor_for(const model::Allocation& alloc) const;

  /// Grants a disruption and counts it, or names the obstacle.
  std::expected<void, Obstacle> take(const model::Allocation& alloc);
  /// What a disruption of the allocation waits for, if it must wait.
  Obstacle obstacle_for(const model::Allocation& alloc);
  /// Takes as many as possible, in the order of in_order(), and returns them.
  AllocList take_some(AllocList candidates);
  /// Sorts by condition, and then puts first those whose absence suits the spreads and affinities best. It is stable.
  AllocList in_order(AllocList candidates) const;

  /// Counts a disruption that needs no grant, such as one at a drain's deadline, or the restart of one that fails.
  void add_disruption(const model::Allocation& alloc);
  /// Counts new allocations that the caller places in the same plan.
  void add_placements(std::int64_t count);
  /// A system job cannot update this node, so nothing waits for it.
  void leave_out(const model::Allocation& alloc);

 private:
  Condition condition_of(const model::Allocation& alloc) const;
  void count(const Instance& instance, int by);
  bool grant(const model::Allocation& alloc);
  bool permits(const model::Allocation& alloc);
  bool starts_first(const model::Allocation& alloc);
  bool is_at_full_strength();
  void look_at_absences();
  bool is_awaited(const Absence& absence);
  std::optional<Obstacle> reason_to_keep_last(const model::Allocation& alloc);

  View view_;
  const RosterPolicy& policy_;
  std::optional<Absences> absences_;  // read at the first refusal, because that can take a walk over the nodes
  std::int64_t wanted_ = 0;           // the count; for a system job, the reachable nodes that have the group
  std::int64_t given_up_ = 0;         // how many of those cannot come, and have no stand-in
  std::int64_t serving_ = 0;          // instances in that condition, without extras
  std::int64_t unproven_ = 0;         // the same
  std::int64_t flapping_ = 0;         // the same
  std::int64_t under_way_ = 0;        // instances with that flag
  std::int64_t placements_ = 0;       // those of the caller that can succeed; they are under way too
  const model::Allocation* unhealthy_ = nullptr;  // has missed its deadline in the deployment, which halts an update
};

/// The allocations of a job by group, including those that have ended.
std::map<std::string_view, AllocList> allocs_by_group(const state::State& state, const model::Job& job);

/// Returns the allocations that stand for a job's instances: those that have not ended on their client, and the last
/// one of each instance that has ended without a replacement. `allocs` may be of several groups.
AllocList current_allocs(const model::Job& job, AllocList allocs);

/// The lowest `max_parallel` among the allocation's tasks that wait for a turn to restart, or 0 if none waits.
std::int32_t restart_limit(const model::Allocation& alloc);
/// A system job's `canary` is a percentage of the nodes that change.
std::int32_t system_canaries(const model::UpdateStrategy& update, std::int64_t changing);

}  // namespace core::scheduler
