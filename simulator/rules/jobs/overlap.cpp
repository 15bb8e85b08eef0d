// OVERLAP: with `start_before_stop`, an update or a migration stops an allocation only once its replacement serves or,
// if the two cannot run together, has fetched what it needs. They run together if there is room, but never on data that
// has one writer. An instance has at most one such replacement, an update has at most `max_parallel`, and each pair
// ends. A migration does not wait for room that its own job holds.
#include <algorithm>

#include <fmt/format.h>

#include "core/model/running.hpp"
#include "simulator/rules/jobs/absences.hpp"
#include "simulator/rules/jobs/fit.hpp"
#include "simulator/rules/jobs/list.hpp"
#include "simulator/rules/jobs/pairs.hpp"
#include "simulator/rules/jobs/room.hpp"
#include "simulator/rules/jobs/volumes.hpp"

namespace simulator::promises {
namespace {

class Overlap final : public Promise {
 public:
  using Promise::Promise;

  Wrong changed(const Change& change) override {
    for (const Edit<model::Allocation>& edit : change.allocs) {
      if (edit.after == nullptr) continue;
      const model::Allocation& alloc = *edit.after;
      if (edit.before == nullptr && alloc.handover)
        if (const Wrong wrong = judge_placement(change, alloc)) return fmt::format("{} {}", title_of(alloc), *wrong);
      if (edit.before == nullptr || edit.before->terminal() || alloc.job->type != "service") continue;
      const StopCause cause = change.cause_of_stop(alloc);
      const bool is_voluntary = cause == StopCause::migration || cause == StopCause::update;
      if (is_voluntary && !is_replaced_on_older_client(change.after, alloc) &&
          !change.was_right([&](const State& state) { return may_stop(change, state, state.alloc(alloc.id)); }))
        return title_of(alloc) +
               " is stopped before its replacement is ready, although its group sets start_before_stop";
    }
    return std::nullopt;
  }

  void owed(const Moment& moment, Debts& debts) const override {
    for (const Group& group : moment.groups)
      for (const Alloc& next : group.allocs)
        if (const Alloc old = outgoing_of(moment.state, *next))
          if (const char* const why = reason_to_end(moment, *old, *next))
            debts.push_back(fmt::format("neither {} nor its replacement {} is stopped, although {}", title_of(*old),
                                        title_of(*next), why));
  }

 private:
  static bool asks(const model::TaskGroup* group, bool for_migration) {
    if (group == nullptr) return false;
    return for_migration ? group->migrate && group->migrate->start_before_stop
                         : group->update && group->update->start_before_stop;
  }

  static bool is_reached(const State& state, const model::Allocation& alloc) {
    const auto node = state.node(alloc.node_id);
    return node != nullptr &&
           (node->status == model::NodeStatus::ready || node->status == model::NodeStatus::initializing);
  }

  bool is_ready(WallTime now, const State& state, const model::Allocation& next) const {
    if (!next.handover->overlaps())
      return !next.terminal() && !next.task_states.empty() &&
             std::ranges::all_of(next.task_states, [](const auto& task) { return task.second.prefetched; });
    if (!is_reported_serving(state, next) || health_of(next) == true) return is_reported_serving(state, next);
    const model::TaskGroup& group = spec_of(next);
    const auto deployment = state.deployment(next.deployment_id);
    const Duration needed =
        next.handover->migrates || !group.update ? group.migrate->min_healthy_time : group.update->min_healthy_time;
    return (deployment == nullptr || !deployment->active()) && may_be_over(now, WallTime{next.modify_time}, needed);
  }

  static bool is_replaced_on_older_client(const State& state, const model::Allocation& old) {
    const Alloc next = state.alloc(old.next_allocation);
    const auto node = next == nullptr || next->handover ? nullptr : state.node(next->node_id);
    return node != nullptr && !node->attributes.contains(model::handover_attribute);
  }

  bool may_stop(const Change& change, const State& state, const Alloc& old) const {
    const WallTime now = change.now;
    if (old == nullptr) return false;
    if (!asks(bare_group_in(state, *old).spec, is_migrating(*old))) return true;
    if (!model::is_running(*old) || !is_reached(state, *old) || is_on_trial(state, *old) ||
        outgoing_of(state, *old) != nullptr)
      return true;
    const Alloc next = incoming_of(state, *old);
    if (next != nullptr && is_ready(now, state, *next)) return true;
    if (!is_migrating(*old)) return false;
    // Its own job leaves the replacement no room, perhaps only after this plan's placements.
    const auto lacks_room = [&](const State& then) {
      const Group group = group_in(then, *old);
      return group.is_wanted() && group.count() > 1 && may_lack_own_room(then, group, true);
    };
    const Alloc later = next != nullptr ? change.after.alloc(next->id) : nullptr;
    if ((later == nullptr || later->terminal()) && (lacks_room(state) || lacks_room(change.after))) return true;
    const auto drain = state.node(old->node_id)->drain_strategy;
    return (drain && drain->is_over(now + terms_.clock_error)) || old->desired_transition.no_shutdown_delay == true ||
           (next != nullptr && health_of(*next) == false && !is_reported_serving(state, *old));
  }

  static Wrong judge_placement(const Change& change, const model::Allocation& next) {
    const Alloc old = change.before.alloc(next.handover->from);
    if (old == nullptr) return std::nullopt;
    const bool migrates = next.handover->migrates;
    if (!change.was_right([&](const State& state) { return asks(bare_group_in(state, next).spec, migrates); }))
      return "is placed while its predecessor stays, but its group does not set start_before_stop";
    const bool is_exclusive = has_one_writer(spec_of(next)) || has_one_writer(spec_of(*old));
    if (is_exclusive && next.handover->overlaps())
      return "may run beside its predecessor, but their data allows one writer";
    std::int64_t updates = 0;
    for (const Alloc& other : group_in(change.after, next).allocs) {
      const Alloc outgoing = outgoing_of(change.after, *other);
      if (outgoing == nullptr) continue;
      if (outgoing->id == old->id && other->id != next.id) return "is a second replacement for " + title_of(*old);
      updates += other->handover->migrates ? 0 : 1;
    }
    const bool is_next_batch = !migrates && next.previous_allocation == old->id && !next.deployment_id.empty();
    if (is_next_batch && judged(updates > spec_of(next).update->max_parallel))
      return fmt::format("is one of {} extra allocations of an update, but max_parallel is {}", updates,
                         spec_of(next).update->max_parallel);
    // It may stay on its node for the sake of a spread or an affinity.
    if (next.node_id == old->node_id && prefers_nodes(*next.job, spec_of(next))) return std::nullopt;
    return is_exclusive || next.handover->overlaps() || !spec_of(*old).volumes.empty()
               ? Wrong()
               : judge_lack_of_room(change, next);
  }

  static Wrong judge_lack_of_room(const Change& change, const model::Allocation& next) {
    if (!change.is_undisturbed_since(change.oldest_index)) return std::nullopt;
    Wrong wrong;
    change.after.nodes("", [&](const Ref<model::Node>& node) {
      if (has_room(change.before, *next.job, spec_of(next), *node) &&
          has_room(change.after, *next.job, spec_of(next), *node))
        wrong = fmt::format("must wait for its predecessor to stop, although {} has room for it", node->name);
      return !wrong;
    });
    return wrong;
  }

  const char* reason_to_end(const Moment& moment, const model::Allocation& old, const model::Allocation& next) const {
    const State& state = moment.state;
    if (old.client_terminal()) return "the old one has ended";
    const auto deployment = state.deployment(next.deployment_id);
    const auto status = deployment == nullptr ? model::DeploymentStatus::running : deployment->status;
    if (status == model::DeploymentStatus::failed && !next.handover->migrates) return "the deployment has failed";
    if (!is_on_ready_node(state, old) || !is_on_ready_node(state, next)) return nullptr;
    if (is_ready(moment.now, state, next) && (next.handover->overlaps() || status != model::DeploymentStatus::paused))
      return "the replacement is ready";
    if (next.handover->migrates && health_of(next) == false && !is_on_draining_node(state, old))
      return "the replacement is unhealthy and no drain needs the node";
    return nullptr;
  }
};

}  // namespace

std::unique_ptr<Promise> make_overlap(const Terms& terms, const Past& past) {
  return std::make_unique<Overlap>(terms, past);
}

}  // namespace simulator::promises
