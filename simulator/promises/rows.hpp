// How the checkers read jobs, allocations and nodes. These rules are written from the job reference, and share no code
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
  Ref<model::Job> job;                     // null: it is purged
  const model::TaskGroup* spec = nullptr;  // null: the job has no such group any more
  Allocs allocs;
  bool is_blocked = false;  // an evaluation of the job waits for room

  /// The job wants allocations of it: it is neither stopped nor a template for launches.
  bool is_wanted() const;
  std::int64_t count() const { return spec->count.value_or(1); }
  /// "group a of job web".
  std::string title() const;
};
/// Of all jobs, and those that only allocations still name.
std::vector<Group> groups_in(const State& state);
/// As its job is in that state.
Group group_in(const State& state, const model::Allocation& alloc);
Group group_in(const State& state, const model::Job& job, const std::string& name);

/// One allocation on each node: system and sysbatch.
bool is_per_node(const model::Job& job);
/// Its work ends: batch and sysbatch.
bool is_batch(const model::Job& job);

/// The group as it was when the allocation was placed or last updated.
const model::TaskGroup& spec_of(const model::Allocation& alloc);
/// It is to run, has not ended, and its client is not known to be silent.
bool is_live(const model::Allocation& alloc);
bool is_canary(const model::Allocation& alloc);
/// It is a canary, and not promoted. A promotion leaves the mark on one that was not healthy at that moment.
bool is_on_trial(const State& state, const model::Allocation& alloc);
bool is_migrating(const model::Allocation& alloc);
std::optional<bool> health_of(const model::Allocation& alloc);
bool has_version(const model::Allocation& alloc, const model::Job& job);
bool has_version(const model::Deployment& deployment, const model::Job& job);
/// Its node is ready, eligible or not.
bool is_on_ready_node(const State& state, const model::Allocation& alloc);
bool is_on_draining_node(const State& state, const model::Allocation& alloc);
/// Some main task ended without being killed.
bool ended_by_itself(const model::Allocation& alloc);
/// It is live on a ready node, and nobody has asked for it to move.
bool is_settled(const State& state, const model::Allocation& alloc);
/// When its last task ended, and at the latest when the row was last written.
WallTime end_of(const model::Allocation& alloc);
/// "web.a[0] (5f9bfa94)".
std::string title_of(const model::Allocation& alloc);

/// The group has an `update` block that makes deployments.
bool rolls(const model::Job& job, const model::TaskGroup& group);
/// The deployment has canaries of the group, and they are not promoted.
bool awaits_promotion(const model::Deployment& deployment, const std::string& group);
/// Nothing where the group does not set them.
std::optional<Duration> lost_after(const model::TaskGroup& group);
std::optional<Duration> stop_on_client_after(const model::TaskGroup& group);
bool replaces_disconnected(const model::TaskGroup& group);
bool may_be_rescheduled(const model::TaskGroup& group);

/// What a new version of a job means for the running tasks of a group.
enum class Update {
  in_place,     // only settings differ that the job reference says restart nothing
  destructive,  // a task's driver, configuration, environment, resources or files differ, or the group's ports or disks
  either,       // something else differs
};
Update update_between(const model::Job& before, const model::Job& after, std::string_view group);

}  // namespace simulator::promises
