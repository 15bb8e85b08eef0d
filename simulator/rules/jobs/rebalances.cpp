// REBALANCE: a rebalance moves only services without data, to the planned node and without preemption. It stops nothing
// that it does not replace. A move is complete only if its replacement is healthy. The rebalance ends, and leaves no
// marks. If nothing else has happened since it began, a second one has no moves for its groups. availability.cpp checks
// the pace.
#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "simulator/rules/jobs/list.hpp"

namespace simulator::promises {
namespace {

class Rebalances final : public Promise {
 public:
  using Promise::Promise;

  Wrong changed(const Change& change) override {
    const auto earlier = latest_in(change.before);
    const auto latest = latest_in(change.after);
    if (latest == nullptr) return std::nullopt;
    if (earlier == nullptr || earlier->id != latest->id) return judge_start(change, earlier.get(), *latest);
    if (!change.nodes.empty() || !change.jobs.empty() || !change.deployments.empty()) is_undisturbed_ = false;
    for (const auto& [before, after] : change.allocs) {
      if (after == nullptr) continue;
      if (!is_part_of(*latest, *after) || after->client_status == model::ClientStatus::failed) is_undisturbed_ = false;
      if (const Wrong wrong = before == nullptr ? judge_placement(change, *after) : judge_edit(change, *before, *after))
        return fmt::format("a rebalance {}", *wrong);
    }
    for (std::size_t at = 0; at < latest->moves.size(); ++at) {
      const model::RebalanceMove& move = latest->moves[at];
      const auto has_arrived = [&](const State& state) {
        const Alloc next = replacement_in(state, move);
        return next != nullptr && health_of(*next) == true && is_reported_serving(state, *next);
      };
      if (move.status == model::MoveStatus::complete && earlier->moves[at].is_open() && !change.was_right(has_arrived))
        return fmt::format("the move of {} is complete, but it does not serve on {}", move.alloc_name,
                           move.to_node_name);
    }
    return std::nullopt;
  }

  void owed(const Moment& moment, Debts& debts) const override {
    const auto latest = latest_in(moment.state);
    if (latest == nullptr) return;
    for (const model::RebalanceMove& move : latest->moves) {
      const Alloc old = moment.state.alloc(move.alloc_id);
      if (!latest->is_running() && old != nullptr && !old->terminal() && !old->desired_transition.migrate_to.empty())
        debts.push_back(fmt::format("{} is still marked by a rebalance that has ended", title_of(*old)));
      if (move.status != model::MoveStatus::moving) continue;
      const Alloc next = replacement_in(moment.state, move);
      if (next == nullptr || next->terminal() || health_of(*next) == false ||
          (health_of(*next) == true && is_reported_serving(moment.state, *next) &&
           (old == nullptr || old->client_terminal())))
        debts.push_back(fmt::format("the move of {} to {} does not end", move.alloc_name, move.to_node_name));
    }
    if (latest->is_running() && can_go_on(moment.state, *latest))
      debts.push_back(fmt::format("the rebalance does not advance after index {}", latest->modify_index));
  }

 private:
  static Ref<model::Rebalance> latest_in(const State& state) {
    return state.row<core::state::Rebalances>(core::state::Rebalances::latest);
  }

  static bool is_part_of(const model::Rebalance& rebalance, const model::Allocation& alloc) {
    return std::ranges::any_of(rebalance.moves, [&](const model::RebalanceMove& move) {
      return !move.alloc_id.empty() &&
             (move.alloc_id == alloc.id || (move.alloc_id == alloc.previous_allocation && !alloc.terminal()));
    });
  }

  static Alloc replacement_in(const State& state, const model::RebalanceMove& move) {
    Alloc found;
    state.allocs_of_node(move.to_node_id, [&](const Alloc& alloc) {
      if (alloc->previous_allocation == move.alloc_id &&
          (found == nullptr || found->create_index < alloc->create_index))
        found = alloc;
      return true;
    });
    return found;
  }

  static bool can_go_on(const State& state, const model::Rebalance& rebalance) {
    const auto next = std::ranges::find_if(rebalance.moves, &model::RebalanceMove::is_open);
    if (next == rebalance.moves.end()) return true;
    const auto job = state.job(next->namespace_, next->job_id);
    if (job == nullptr || job->job_modify_index != next->job_modify_index) return true;
    const Group group = group_in(state, *job, next->task_group);
    const auto is_in_service = [&](const Alloc& one) {
      return is_reported_serving(state, *one) && health_of(*one) == true && !is_migrating(*one) && !is_canary(*one) &&
             !one->desired_transition.has_restart_turn();
    };
    return next->status == model::MoveStatus::pending &&
           std::ranges::count_if(group.allocs, is_in_service) == group.count() &&
           std::ranges::all_of(group.allocs, [&](const Alloc& one) { return one->terminal() || is_in_service(one); });
  }

  Wrong judge_start(const Change& change, const model::Rebalance* earlier, const model::Rebalance& latest) {
    const State& oldest = change.earlier.empty() ? change.before : change.earlier.front().state;
    const bool was_undisturbed = std::exchange(is_undisturbed_, change.is_undisturbed_since(oldest.index()));
    if (earlier == nullptr || !was_undisturbed || earlier->moves.size() >= moves_of_a_partial_plan) return std::nullopt;
    // The first move cannot owe its room to another move, which the earlier rebalance might not have covered.
    const model::RebalanceMove& first = latest.moves.front();
    const auto is_complete = [](const model::RebalanceMove& move) {
      return move.status == model::MoveStatus::complete;
    };
    const auto is_of_same_job = [&](const model::RebalanceMove& move) {
      return move.job_modify_index == first.job_modify_index;
    };
    if (!std::ranges::all_of(earlier->moves, is_complete) || std::ranges::none_of(earlier->moves, is_of_same_job))
      return std::nullopt;
    return fmt::format("a second rebalance moves {} from {} to {}, although nothing has changed", first.alloc_name,
                       first.from_node_name, first.to_node_name);
  }

  static Wrong judge_placement(const Change& change, const model::Allocation& alloc) {
    const auto is_right = [&](const State& state) {
      const Alloc old = state.alloc(alloc.previous_allocation);
      if (old == nullptr || !has_version(*old, *alloc.job) || !is_live(*old) || !is_on_ready_node(state, *old))
        return true;
      const std::string& planned = old->desired_transition.migrate_to;
      return planned.empty() || (planned == alloc.node_id && alloc.preempted_allocations.empty());
    };
    if (judged(change.was_right(is_right))) return std::nullopt;
    return fmt::format("places {} on {}, which was not planned or has no room", title_of(alloc), alloc.node_name);
  }

  static Wrong judge_edit(const Change& change, const model::Allocation& before, const model::Allocation& after) {
    if (after.desired_transition.migrate_to.empty()) return std::nullopt;
    if (!before.server_terminal() && change.cause_of_stop(after) == StopCause::migration &&
        after.next_allocation.empty())
      return fmt::format("stops {} without a replacement", title_of(after));
    if (!before.desired_transition.migrate_to.empty()) return std::nullopt;
    const model::TaskGroup& group = spec_of(after);
    if (after.job->type != "service") return fmt::format("moves {}, which is no service", title_of(after));
    if (!group.volumes.empty() ||
        (group.ephemeral_disk && (group.ephemeral_disk->sticky || group.ephemeral_disk->migrate)))
      return fmt::format("moves {}, which has data", title_of(after));
    const auto deployment = change.before.latest_deployment(after.namespace_, after.job_id);
    if (deployment != nullptr && deployment->active())
      return fmt::format("moves {} during a deployment", title_of(after));
    return std::nullopt;
  }

  static constexpr std::size_t moves_of_a_partial_plan = 500;
  bool is_undisturbed_ = false;  // only its own moves have changed the cluster since the latest rebalance was planned
};

}  // namespace

std::unique_ptr<Promise> make_rebalances(const Terms& terms, const Past& past) {
  return std::make_unique<Rebalances>(terms, past);
}

}  // namespace simulator::promises
