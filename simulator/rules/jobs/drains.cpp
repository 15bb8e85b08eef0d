// DRAIN: before its deadline, a drain lets batch jobs finish and stops system jobs last. It stops no service that has
// no replacement; AVAILABLE checks its pace. It completes when the node is empty, and stops all remaining allocations
// at the deadline. A node's eligibility matches what operators requested.
#include <algorithm>

#include <fmt/format.h>

#include "simulator/rules/jobs/absences.hpp"
#include "simulator/rules/jobs/fit.hpp"
#include "simulator/rules/jobs/list.hpp"
#include "simulator/rules/jobs/pairs.hpp"
#include "simulator/rules/jobs/room.hpp"
#include "simulator/rules/jobs/volumes.hpp"

namespace simulator::promises {
namespace {

class Drains final : public Promise {
 public:
  using Promise::Promise;

  Wrong changed(const Change& change) override {
    for (const auto& [before, after] : change.allocs) {
      if (before == nullptr || after == nullptr || is_migrating(*before) || !is_migrating(*after)) continue;
      if (past_.is_requested("/v1/allocation/" + after->id + "/stop") || past_.has_left(after->node_id)) continue;
      if (!after->desired_transition.migrate_to.empty()) continue;  // see REBALANCE
      if (change.was_right([&](const State& state) { return is_stranded(state, after->id); })) continue;
      const model::Allocation& alloc = *after;
      Wrong wrong;
      const auto may_move = [&](const State& state) {
        const Wrong found = judge_move(change, state, alloc);
        if (!wrong) wrong = found;
        return !found;
      };
      if (judged(!change.was_right(may_move)))
        return fmt::format("{} is marked for migration {}", title_of(alloc), *wrong);
    }
    for (const auto& [before, after] : change.allocs)
      if (before != nullptr && after != nullptr && !before->terminal() && is_dropped(change, *after))
        return fmt::format("the drain of {} stops {} before the deadline without a replacement", after->node_name,
                           title_of(*after));
    for (const auto& [before, after] : change.nodes)
      if (before != nullptr && after != nullptr)
        if (const Wrong wrong = judge_node(change, *before, *after)) return fmt::format("{} {}", after->name, *wrong);
    return std::nullopt;
  }

  void owed(const Moment& moment, Debts& debts) const override {
    for (const Ref<model::Node>& node : moment.nodes) {
      if (node->drain_strategy) owe_drain(moment, *node, debts);
      if (node->scheduling_eligibility == model::Eligibility::ineligible && !was_asked_about(*node) &&
          node->status == model::NodeStatus::ready && moment.hosts.works(*node))
        debts.push_back(fmt::format("{} is ineligible without an operator request", node->name));
    }
  }

 private:
  bool was_asked_about(const model::Node& node) const {
    return past_.was_asked("/v1/node/" + node.id + "/drain") || past_.was_asked("/v1/node/" + node.id + "/eligibility");
  }

  bool may_be_late(WallTime now, const model::DrainStrategy& drain) const {
    return drain.deadline < Duration{} ||
           (drain.deadline > Duration{} && may_be_over(now, drain.started_at, drain.deadline));
  }

  // Returns the allocations that the drain must wait for.
  static Allocs remaining(const State& state, const model::Node& node, bool with_system_jobs) {
    Allocs out;
    state.allocs_of_node(node.id, [&](const Alloc& alloc) {
      if (!alloc->client_terminal() && (with_system_jobs || alloc->job->type != "system")) out.push_back(alloc);
      return true;
    });
    return out;
  }

  // Whether a drain stops the allocation early although it could have waited for capacity on another node. Canaries are
  // exempt, because they are not part of the group's count.
  static bool is_dropped(const Change& change, const model::Allocation& alloc) {
    if (change.cause_of_stop(alloc) != StopCause::migration || is_canary(alloc) || is_per_node(*alloc.job))
      return false;
    if (incoming_of(change.before, *change.before.alloc(alloc.id)) != nullptr) return false;
    const auto replaces = [&](const Edit<model::Allocation>& edit) {
      return edit.before == nullptr &&
             (edit.after->previous_allocation == alloc.id || edit.after->node_id == alloc.node_id);
    };
    return std::ranges::none_of(change.allocs, replaces) && !change.was_right([&](const State& state) {
      const auto node = state.node(alloc.node_id);
      return node == nullptr || !node->drain_strategy || node->drain_strategy->is_over(WallTime{alloc.modify_time}) ||
             !has_other_node(change, state, alloc);
    });
  }

  // Whether another node could run the allocation if the other jobs left it.
  static bool has_other_node(const Change& change, const State& state, const model::Allocation& alloc) {
    const Group group = bare_group_in(state, alloc);
    if (group.spec == nullptr || wants_distinct(*group.job, *group.spec)) return false;
    if (wants_distinct(*alloc.job, spec_of(alloc))) return false;  // a replacement may keep the old version
    Outlook alone{state};
    for (const auto& [before, after] : change.allocs)
      if (before == nullptr) alone.added.push_back(after);
    bool is_elsewhere = !alone.added.empty();
    state.allocs("", [&](const Alloc& one) {
      if (one->job_id != alloc.job_id || one->terminal())
        alone.removed.push_back(one);
      else
        is_elsewhere |= one->node_id != alloc.node_id;
      return true;
    });
    // A node does not count if its driver is unhealthy, or if the volume is taken or is tied to another node.
    const auto may_take = [&](const model::Job& job, const model::TaskGroup& spec, const model::Node& node) {
      return may_run_on(job, without_free_volumes(state, job, spec, node), node) == true &&
             (!is_elsewhere || has_room(alone, job, spec, node));
    };
    bool found = false;
    state.nodes("", [&](const Ref<model::Node>& other) {
      found =
          other->ready() && may_take(*group.job, *group.spec, *other) && may_take(*alloc.job, spec_of(alloc), *other);
      return !found;
    });
    return found;
  }

  Wrong judge_move(const Change& change, const State& state, const model::Allocation& alloc) const {
    const auto node = state.node(alloc.node_id);
    if (node == nullptr || !node->drain_strategy) return "from a node that is not draining";
    const bool is_system = alloc.job->type == "system";
    if (is_system && node->drain_strategy->ignore_system_jobs) return "by a drain that ignores system jobs";
    if (may_be_late(change.now, *node->drain_strategy)) return std::nullopt;
    if (is_batch(*alloc.job)) return "before the deadline, although it belongs to a batch job";
    if (is_system) {
      const Allocs others = remaining(state, *node, false);
      const bool is_last = std::ranges::all_of(others, [](const Alloc& other) { return other->server_terminal(); });
      return is_last ? Wrong() : Wrong("before the other jobs have left the node");
    }
    return std::nullopt;
  }

  Wrong judge_node(const Change& change, const model::Node& before, const model::Node& after) const {
    if (after.drain_strategy && after.scheduling_eligibility == model::Eligibility::eligible)
      return "is draining but still eligible";
    if (before.drain_strategy && !after.drain_strategy && after.last_drain &&
        after.last_drain->status == model::DrainStatus::draining)
      return "loses its drain, which was neither completed nor cancelled";
    if (const auto& drain = after.drain_strategy;
        drain && drain->deadline > Duration{} && after.last_drain &&
        (!before.drain_strategy || before.drain_strategy->force_deadline != drain->force_deadline) &&
        !may_be_over(drain->force_deadline, after.last_drain->updated_at, drain->deadline))
      return "gets an earlier drain deadline than was requested";
    const bool is_complete = after.last_drain && after.last_drain->status == model::DrainStatus::complete;
    if (!before.drain_strategy || after.drain_strategy || !is_complete) return std::nullopt;
    const auto was_empty = [&](const State& state) {
      const auto node = state.node(after.id);
      if (node == nullptr || !node->drain_strategy) return false;
      return node->status != model::NodeStatus::ready ||
             remaining(state, *node, !node->drain_strategy->ignore_system_jobs).empty();
    };
    return change.was_right(was_empty) ? Wrong() : Wrong("is reported as drained but still has allocations");
  }

  void owe_drain(const Moment& moment, const model::Node& node, Debts& debts) const {
    const model::DrainStrategy& drain = *node.drain_strategy;
    const Allocs left = remaining(moment.state, node, !drain.ignore_system_jobs);
    if (left.empty()) return debts.push_back(fmt::format("{} is empty, but its drain does not complete", node.name));
    const bool is_late =
        drain.deadline < Duration{} || (drain.force_deadline.is_set() && is_over(moment.now, drain.force_deadline, {}));
    const bool only_system_jobs = remaining(moment.state, node, false).empty();
    for (const Alloc& alloc : left) {
      if (alloc->server_terminal() || node.status != model::NodeStatus::ready) continue;
      if (is_late || only_system_jobs)
        debts.push_back(fmt::format("the drain of {} does not stop {}", node.name, title_of(*alloc)));
      else if (alloc->job->type == "service" && !is_migrating(*alloc) && is_all_healthy(moment.state, *alloc))
        debts.push_back(fmt::format("the drain of {} does not migrate {}", node.name, title_of(*alloc)));
      else if (is_migrating(*alloc) && waits_for_own_port(moment, *alloc))
        debts.push_back(fmt::format("the drain of {} waits for a port that the group of {} holds on every node",
                                    node.name, title_of(*alloc)));
    }
  }

  static bool waits_for_own_port(const Moment& moment, const model::Allocation& alloc) {
    const Group group = group_in(moment.state, alloc);
    if (!group.is_wanted() || !has_version(alloc, *group.job)) return false;
    if (group.spec->migrate && group.spec->migrate->start_before_stop)
      return group.count() > 1 && incoming_of(moment.state, alloc) == nullptr &&
             holds_its_port_everywhere(moment.state, group);
    return holds_its_port_everywhere(moment.state, group) ||
           std::ranges::none_of(moment.nodes, [](const Ref<model::Node>& node) { return node->ready(); });
  }

  static bool is_all_healthy(const State& state, const model::Allocation& alloc) {
    const Group group = group_in(state, alloc);
    const auto is_well = [&](const Alloc& one) {
      return is_settled(state, *one) && health_of(*one) == true && is_reported_serving(state, *one) &&
             !one->desired_transition.has_restart_turn();
    };
    const auto is_in_service = [&](const Alloc& one) { return is_well(one) && !is_canary(*one); };
    return group.is_wanted() && std::ranges::count_if(group.allocs, is_in_service) >= group.count() &&
           std::ranges::all_of(group.allocs, [&](const Alloc& one) { return one->terminal() || is_well(one); });
  }
};

}  // namespace

std::unique_ptr<Promise> make_drains(const Terms& terms, const Past& past) {
  return std::make_unique<Drains>(terms, past);
}

}  // namespace simulator::promises
