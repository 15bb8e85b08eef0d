// Predicates on jobs, allocations and nodes for the checkers. They are derived from the manual and share no code
// with the scheduler.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/state/state.hpp"

namespace simulator::promises {

namespace model = core::model;
using core::Duration;
using core::WallTime;
using core::state::Ref;
using core::state::State;
using namespace std::chrono_literals;
using Alloc = Ref<model::Allocation>;
using Allocs = std::vector<Alloc>;

/// One task group of a job, with its allocations.
struct Group {
  Ref<model::Job> job;                     // null if the job was purged
  const model::TaskGroup* spec = nullptr;  // null if the job no longer has this group
  Allocs allocs;
  bool is_blocked = false;  // the job has a blocked evaluation
  bool is_gated = false;    // the job may not start: it waits, or a dependency has failed

  /// Whether the group should have allocations: the job and the group exist, and the job is not stopped, gated,
  /// periodic or parameterized.
  bool is_wanted() const;
  std::int64_t count() const { return spec->count.value_or(1); }
  /// Returns a label such as "group a of job web".
  std::string title() const;
};
/// Returns the groups of all jobs, including removed groups that still have allocations.
std::vector<Group> groups_in(const State& state);
/// Returns the allocation's group, using the job version in `state`.
Group group_in(const State& state, const model::Allocation& alloc);
Group group_in(const State& state, const model::Job& job, const std::string& name);

/// Like group_in(), but without the allocations, so its cost does not grow with the group.
Group bare_group_in(const State& state, const model::Allocation& alloc);

/// Returns why the job or its update waits, or null.
Ref<model::JobGate> gate_in(const State& state, const model::Job& job);
/// Whether the evaluation is pending because its job waits. ADMITTED judges that wait.
bool waits_at_gate(const State& state, const model::Evaluation& eval);

/// Whether the job runs one allocation per node (system and sysbatch).
bool is_per_node(const model::Job& job);
/// Whether the job runs to completion (batch and sysbatch).
bool is_batch(const model::Job& job);

inline bool has_hook(const model::Task& task, std::string_view hook) {
  return task.lifecycle && task.lifecycle->hook == hook;
}

/// The group as it was when the allocation was placed or last updated.
const model::TaskGroup& spec_of(const model::Allocation& alloc);
/// Whether the allocation should be running, is not terminal and is not disconnected.
bool is_live(const model::Allocation& alloc);
bool is_canary(const model::Allocation& alloc);
/// Whether the allocation is a canary that has not been promoted. is_canary() is not enough, because a canary that was
/// not healthy at promotion keeps its canary flag.
bool is_on_trial(const State& state, const model::Allocation& alloc);
bool is_migrating(const model::Allocation& alloc);
/// Whether the allocation is `failed`, but has not ended on its node: its poststop task still runs or waits to restart.
bool awaits_poststop(const State& state, const model::Allocation& alloc);
/// Whether the allocation's node cannot start tasks, or no longer has the address of its ports.
bool is_stranded(const State& state, const std::string& alloc_id);
std::optional<bool> health_of(const model::Allocation& alloc);
bool has_version(const model::Allocation& alloc, const model::Job& job);
bool has_version(const model::Deployment& deployment, const model::Job& job);
/// Whether the allocation's node is ready, regardless of eligibility.
bool is_on_ready_node(const State& state, const model::Allocation& alloc);
bool is_on_draining_node(const State& state, const model::Allocation& alloc);
/// Whether the rows say that the allocation serves. The hosts may know better (Hosts::serves).
bool is_reported_serving(const State& state, const model::Allocation& alloc);
/// The same, whatever its checks say.
bool is_reported_up(const State& state, const model::Allocation& alloc);
/// Whether all checks pass that do not have `on_update = "ignore"`.
bool passes_checks(const model::Allocation& alloc);
/// Whether the only checks that count against it are flapping ones.
bool is_flapping(const model::Allocation& alloc);
/// Whether it serves, or would but for a check that has never passed and that its updates ignore.
bool counts_as_serving(const State& state, const model::Allocation& alloc);
/// Whether discovery must name its instance of the service. Returns nullopt if it may, as a last resort.
std::optional<bool> is_reported_listed(const State& state, const model::Allocation& alloc, const std::string& service);
/// Whether the service is judged by the same checks as the whole allocation, and none flaps.
bool serves_as_a_whole(const model::Allocation& alloc, const std::string& service);
/// Whether any main task exited without being killed.
bool ended_by_itself(const model::Allocation& alloc);
/// Whether the allocation is live on a ready node and is not marked for migration.
bool is_settled(const State& state, const model::Allocation& alloc);
/// Returns when the allocation's last task ended, but no later than its modify time.
WallTime end_of(const model::Allocation& alloc);
/// Returns the drivers of the allocation's tasks, and the vendors of their devices.
std::vector<std::string> plugins_of(const model::Allocation& alloc);
/// Returns a label such as "web.a[0] (5f9bfa94)".
std::string title_of(const model::Allocation& alloc);

/// Whether the group has an `update` block that creates deployments.
bool rolls(const model::Job& job, const model::TaskGroup& group);
/// Whether the deployment has unpromoted canaries in the group.
bool awaits_promotion(const model::Deployment& deployment, const std::string& group);
/// lost_after() and stop_on_client_after() return nullopt if the group does not set the value.
std::optional<Duration> lost_after(const model::TaskGroup& group);
std::optional<Duration> stop_on_client_after(const model::TaskGroup& group);
bool replaces_disconnected(const model::TaskGroup& group);
bool may_be_rescheduled(const model::TaskGroup& group);

/// How a new job version affects a group's running tasks.
enum class Update {
  in_place,     // only settings that need no restart differ, according to the manual
  destructive,  // the versions differ in a setting that needs a restart, such as a task's driver or the group's ports
  either,       // other settings differ, so both kinds of update are accepted
};
Update update_between(const model::Job& before, const model::Job& after, std::string_view group);

}  // namespace simulator::promises
