// UPDATE: a new version replaces at most `max_parallel` allocations at a time, none before its canaries are promoted,
// and none while its deployment is paused or failed. Until promotion, replacements for failures use the old version. An
// update that is not blocked reaches every allocation. It stops no healthy allocation while `max_parallel` others are
// not healthy, apart from those that cannot come.
#include <algorithm>
#include <map>
#include <set>

#include <fmt/format.h>

#include "simulator/rules/jobs/absences.hpp"
#include "simulator/rules/jobs/list.hpp"
#include "simulator/rules/jobs/pairs.hpp"
#include "simulator/rules/jobs/rollouts.hpp"
#include "simulator/rules/jobs/room.hpp"
#include "simulator/rules/jobs/spread_moves.hpp"

namespace simulator::promises {
namespace {

class Updates final : public Promise {
 public:
  using Promise::Promise;

  Wrong changed(const Change& change) override {
    std::map<std::string, Allocs> successors;  // keyed by group name, which is unique because a plan covers one job
    for (const auto& [before, after] : change.allocs) {
      if (before != nullptr) continue;
      if (Wrong wrong = judge_version(change, *after)) return wrong;
      if (is_first_without_deployment(change, *after))
        return fmt::format("{} is an initial allocation of a job with an update block but has no deployment",
                           title_of(*after));
      const Alloc previous = change.after.alloc(after->previous_allocation);
      const auto is_moved = [&](const State& state) {
        const Alloc then = state.alloc(previous->id);
        return then != nullptr && moves_for_spread(state, *then, change.after.alloc(previous->next_allocation));
      };
      if (previous != nullptr && !has_version(*previous, *after->job) && rolls(*after->job, spec_of(*after)) &&
          !(may_move_for_spread(bare_group_in(change.before, *previous)) && change.was_right(is_moved)))
        successors[after->task_group].push_back(after);
    }
    for (const auto& entry : successors) {
      Wrong wrong;
      const auto is_allowed = [&](const State& state) {
        const Wrong found = judge_pace(change, state, entry.second);
        if (!wrong) wrong = found;
        return !found;
      };
      if (!change.was_right(is_allowed))
        return fmt::format("{} replaces an allocation of an older version {}", title_of(*entry.second.front()), *wrong);
    }
    return judge_stops(change);
  }

  void owed(const Moment& moment, Debts& debts) const override {
    for (const Group& group : moment.groups) {
      if (!group.is_wanted()) continue;
      const auto old = std::ranges::find_if(group.allocs, [&](const Alloc& alloc) {
        return !has_version(*alloc, *group.job) && alloc->index() < group.count() && is_settled(moment.state, *alloc) &&
               incoming_of(moment.state, *alloc) == nullptr && moment.state.node(alloc->node_id)->ready();
      });
      if (old == group.allocs.end() || past_.is_held(moment.state, group) || waits_for_health(moment, group)) continue;
      const std::string what = fmt::format("{} is not updated to version {}", title_of(**old), group.job->version);
      if (!is_per_node(*group.job))
        owe_placement(moment, group, nullptr, what, debts);
      else if (!group.is_blocked)
        debts.push_back(what);
    }
  }

 private:
  static bool is_in_service(const model::Allocation& alloc) {
    return passes_checks(alloc) && !alloc.tasks_stopping && !alloc.desired_transition.has_restart_turn();
  }

  static Wrong judge_stops(const Change& change) {
    std::set<std::string_view> seen;
    for (const Edit<model::Allocation>& edit : change.allocs) {
      if (edit.before == nullptr || edit.after == nullptr || edit.before->server_terminal() ||
          change.cause_of_stop(*edit.after) != StopCause::update || !seen.insert(edit.after->task_group).second)
        continue;
      const auto judge = [&](const State& state) {
        return judge_availability(change, state, group_in(state, *edit.after));
      };
      if (!change.was_right([&](const State& state) { return !judge(state); })) return judge(change.before);
    }
    return std::nullopt;
  }

  // Counts the stops, whether or not their replacements were placed.
  static Wrong judge_availability(const Change& change, const State& state, const Group& group) {
    if (group.spec == nullptr || !rolls(*group.job, *group.spec)) return std::nullopt;
    std::int32_t stopped = 0, healthy_stopped = 0, not_healthy = 0, away_or_extra = 0;
    for (const Alloc& alloc : group.allocs) {
      const Alloc later = change.after.alloc(alloc->id);
      if (later == nullptr || alloc->terminal() || is_canary(*alloc) || is_migrating(*alloc) ||
          !alloc->next_allocation.empty())
        continue;
      const bool is_stopped = change.cause_of_stop(*later) == StopCause::update;
      if (later->server_terminal() && !is_stopped) continue;
      // A system job does not wait for a node that is not ready or cannot take the new version.
      if (is_per_node(*group.job) &&
          (!is_on_ready_node(state, *alloc) || (!is_stopped && !has_version(*alloc, *group.job))))
        continue;
      const bool is_healthy = alloc->client_status == model::ClientStatus::running &&
                              health_of(*alloc).value_or(alloc->deployment_id.empty());
      stopped += is_stopped ? 1 : 0;
      away_or_extra += !is_healthy && (!is_on_ready_node(state, *alloc) || alloc->index() >= group.count()) ? 1 : 0;
      // A canary of a system job replaces an allocation. It does not wait for allocations on nodes that had none.
      const Alloc next = is_stopped ? change.after.alloc(later->next_allocation) : nullptr;
      const bool is_for_canary = is_per_node(*group.job) && next != nullptr && is_canary(*next);
      healthy_stopped +=
          is_stopped && is_healthy && is_in_service(*alloc) && is_reported_serving(state, *alloc) && !is_for_canary ? 1
                                                                                                                    : 0;
      not_healthy += is_healthy && (passes_checks(*alloc) || !updates_heed_checks(spec_of(*alloc))) ? 0 : 1;
    }
    const std::int32_t limit = group.spec->update->max_parallel;
    if (healthy_stopped + not_healthy > limit)
      not_healthy -= std::min<std::int32_t>(away_or_extra,
                                            static_cast<std::int32_t>(given_up(change, state, group, false).instances));
    if (stopped <= limit && (healthy_stopped == 0 || healthy_stopped + not_healthy <= limit)) return std::nullopt;
    return fmt::format(
        "an update stops {} allocations of {}, {} of them healthy, while {} are not healthy; max_parallel is {}",
        stopped, group.title(), healthy_stopped, not_healthy, limit);
  }

  bool is_first_without_deployment(const Change& change, const model::Allocation& alloc) const {
    const model::Job& job = *alloc.job;
    // Servers of the project's first release do not create deployments.
    if (excused("older servers", terms_.has_older_servers)) return false;
    return alloc.deployment_id.empty() && job.version == 0 && rolls(job, spec_of(alloc)) &&
           past_.deployment_of(change.before, job) == nullptr && group_in(change.before, alloc).allocs.empty();
  }

  bool waits_for_health(const Moment& moment, const Group& group) const {
    const auto deployment = past_.deployment_of(moment.state, *group.job);
    // A system job can wait for health without an active deployment, because nodes that missed the deployment still get
    // a rolling update.
    if (!is_per_node(*group.job) && (deployment == nullptr || !deployment->active())) return false;
    if (!rolls(*group.job, *group.spec)) return false;
    return std::ranges::any_of(group.allocs, [&](const Alloc& alloc) {
      const bool is_well =
          health_of(*alloc) == true && is_in_service(*alloc) && is_reported_serving(moment.state, *alloc);
      if (outgoing_of(moment.state, *alloc) != nullptr) return true;
      if (!alloc->terminal() && !is_live(*alloc)) return true;  // a disconnected allocation counts as not healthy
      return has_version(*alloc, *group.job) && !alloc->server_terminal() && !is_well;
    });
  }

  Wrong judge_version(const Change& change, const model::Allocation& alloc) const {
    const auto is_allowed = [&](const State& state) {
      const Group group = bare_group_in(state, alloc);
      if (group.spec == nullptr) return false;
      auto deployment = past_.deployment_of(state, *group.job);
      if (deployment == nullptr) deployment = past_.deployment_of(change.after, *group.job);
      const bool has_canaries = deployment != nullptr && awaits_promotion(*deployment, alloc.task_group);
      if (!has_version(alloc, *group.job)) return has_canaries || past_.is_held(state, group);
      const Alloc previous = state.alloc(alloc.previous_allocation);
      return !has_canaries || is_canary(alloc) || is_per_node(*group.job) ||
             (previous != nullptr && has_version(*previous, *group.job));
    };
    if (change.was_right(is_allowed)) return std::nullopt;
    const auto job = change.before.job(alloc.namespace_, alloc.job_id);
    const bool is_old = job == nullptr || !has_version(alloc, *job);
    return fmt::format("{} is placed with version {}, which is {}", title_of(alloc), alloc.job->version,
                       is_old ? "outdated" : "not promoted");
  }

  // Its old allocation was still running, so the plan that cancels it may begin another update instead. That may be the
  // update of the old allocation itself.
  static bool is_cancelled_handover(const State& state, const std::string& id) {
    const Alloc alloc = state.alloc(id);
    if (alloc == nullptr || !alloc->handover || !alloc->server_terminal() || !alloc->next_allocation.empty())
      return false;
    const Alloc old = state.alloc(alloc->handover->from);
    return old != nullptr && (!old->server_terminal() || old->next_allocation != id);
  }

  // A system job has left the allocation's node, so the update has no instance to wait for there.
  static bool has_left_node(const State& state, const std::string& id) {
    const Alloc alloc = state.alloc(id);
    return alloc != nullptr && is_per_node(*alloc->job) && alloc->next_allocation.empty() && alloc->server_terminal();
  }

  // A system job that was only scaled needs no second promotion to reach the nodes that had no room for it.
  static bool repeats_stable_version(const State& state, const model::Allocation& alloc) {
    const model::Job& job = *alloc.job;
    bool repeats = false;
    state.job_versions(job.namespace_, job.id, [&](const auto& earlier) {
      repeats = earlier->stable && earlier->version < job.version && earlier->find_group(alloc.task_group) != nullptr &&
                update_between(*earlier, job, alloc.task_group) != Update::destructive;
      return !repeats;
    });
    return repeats && job.stable && is_per_node(job);
  }

  Wrong judge_pace(const Change& change, const State& state, const Allocs& successors) const {
    const model::Allocation& first = *successors.front();
    Allocs updates;  // the successors that replace a live allocation that is not a canary
    for (const Alloc& successor : successors) {
      const Alloc previous = state.alloc(successor->previous_allocation);
      if (previous == nullptr) return "that did not exist";
      if (is_settled(state, *previous) && !is_canary(*previous)) updates.push_back(successor);
    }
    if (updates.empty()) return std::nullopt;
    const model::Allocation& update = *updates.front();
    const model::UpdateStrategy& strategy = *spec_of(update).update;
    const auto deployment = past_.deployment_of(state, *update.job);
    const auto status = deployment == nullptr ? model::DeploymentStatus::running : deployment->status;
    if (status == model::DeploymentStatus::paused) return "while its deployment is paused";
    if (status == model::DeploymentStatus::failed) return "after its deployment has failed";
    const bool is_proven = status == model::DeploymentStatus::successful;
    if (!is_proven && update.deployment_id.empty()) return "without a deployment";
    const bool has_begun = deployment != nullptr && deployment->task_groups.contains(first.task_group);
    const bool needs_promotion = has_begun ? awaits_promotion(*deployment, first.task_group)
                                           : strategy.canary > 0 && !repeats_stable_version(state, update);
    const Alloc previous = state.alloc(update.previous_allocation);
    const bool is_only_renamed = previous->name != update.name &&
                                 update_between(*previous->job, *update.job, update.task_group) == Update::in_place;
    if (!is_proven && needs_promotion && !is_canary(update) && !is_only_renamed) return "before canaries are promoted";
    const auto under_way = std::ranges::count_if(group_in(state, first).allocs, [&](const Alloc& alloc) {
      if (is_cancelled_handover(change.after, alloc->id) || has_left_node(change.after, alloc->id)) return false;
      return deployment != nullptr && deployment->active() && alloc->deployment_id == deployment->id &&
             is_settled(state, *alloc) && is_canary(*alloc) == is_canary(update) && health_of(*alloc) != true;
    });
    if (judged(std::ssize(updates) + under_way <= strategy.max_parallel)) return std::nullopt;
    return fmt::format(
        "as one of {} simultaneous updates while {} earlier updates are not healthy yet; max_parallel is {}",
        updates.size(), under_way, strategy.max_parallel);
  }
};

}  // namespace

std::unique_ptr<Promise> make_updates(const Terms& terms, const Past& past) {
  return std::make_unique<Updates>(terms, past);
}

}  // namespace simulator::promises
