// AVAILABLE: no voluntary action takes a serving instance of a service away unless enough others go on serving:
//
//   a drain or a rebalance    `count - migrate.max_parallel`, each with a health verdict
//   an update                 `count - update.max_parallel`
//   a rolling restart         `count - template.max_parallel`; a system job's count is its number of live allocations
//   a lower count             the new `count`, unless volumes fix the indexes
//   its move for a spread     the same; the moved instance counts once it is healthy
//
// The first three need one less for each instance that cannot come.
// Nor is a canary promoted while its checks fail. An instance that another action has already taken does not count, so
// actions cannot add up. The hosts overrule the rows wherever the servers have had time to learn the truth.
// OVERLAP checks that `start_before_stop` keeps the full count, and UPDATE paces the updates of system jobs.
#include <algorithm>
#include <map>
#include <tuple>

#include <fmt/format.h>

#include "core/model/running.hpp"
#include "core/model/stop_reason.hpp"
#include "simulator/rules/jobs/absences.hpp"
#include "simulator/rules/jobs/list.hpp"
#include "simulator/rules/jobs/pairs.hpp"
#include "simulator/rules/jobs/rollouts.hpp"
#include "simulator/rules/jobs/room.hpp"
#include "simulator/rules/jobs/spread_moves.hpp"
#include "simulator/rules/jobs/volumes.hpp"

namespace simulator::promises {
namespace {

class Availability final : public Promise {
 public:
  using Promise::Promise;

  Wrong changed(const Change& change) override {
    std::map<std::tuple<std::uint64_t, std::string_view, Cause>, Allocs> taken;  // by job, group and cause
    for (const auto& [before, after] : change.allocs) {
      if (before == nullptr || after == nullptr || before->terminal() || is_batch(*after->job)) continue;
      if (const auto cause = cause_of(change, *before, *after))
        taken[{after->job->create_index, after->task_group, *cause}].push_back(after);
      if (Wrong wrong = judge_promotion(change, *before, *after)) return wrong;
    }
    for (const auto& entry : taken) {
      const auto judge = [&](const State& state) {
        return judge_group(change, state, std::get<Cause>(entry.first), entry.second);
      };
      const auto excuses = [&](const State& state) {
        return std::ranges::all_of(
                   entry.second,
                   [&](const Alloc& one) { return was_due(state, std::get<Cause>(entry.first), *one); }) &&
               !judge(state);
      };
      if (Wrong wrong = judge(change.before); wrong && !change.was_right(excuses)) return wrong;
    }
    return std::nullopt;
  }

 private:
  enum class Cause { migration, update, restart, lower_count, spread };
  struct Floor {
    std::int64_t instances = 0;
    const char* action = "";
  };
  // Asking the hosts is much slower than reading a row. SERVING compares the two for groups of any size.
  static constexpr std::size_t max_asked_on_hosts = 64;

  bool is_moved_by_hand(const model::Allocation& alloc) const {
    return past_.is_requested("/v1/allocation/" + alloc.id + "/stop") || past_.has_left(alloc.node_id);
  }

  // An action is judged when it is decided. A migration may stop its allocation much later.
  std::optional<Cause> cause_of(const Change& change, const model::Allocation& before,
                                const model::Allocation& after) const {
    if (!before.desired_transition.has_restart_turn() && after.desired_transition.has_restart_turn())
      return Cause::restart;
    if (is_per_node(*after.job) || is_migrating(before) || outgoing_of(change.before, before) != nullptr)
      return std::nullopt;
    // It had stopped serving before: its client only reports that, in the next entry.
    if (is_migrating(after) && is_stranded(change.before, after.id)) return std::nullopt;
    if (is_migrating(after)) return is_moved_by_hand(after) ? std::nullopt : std::optional(Cause::migration);
    if (change.cause_of_stop(after) == StopCause::lower_count) return Cause::lower_count;
    if (incoming_of(change.before, before) != nullptr) return std::nullopt;
    if (after.server_terminal() && model::stop_reason(after.desired_description) == model::StopReason::migration &&
        moves_for_spread(change.before, before, change.after.alloc(after.next_allocation)))
      return Cause::spread;
    const bool is_updated = change.cause_of_stop(after) == StopCause::update || awaits_its_stop(change.after, after);
    return is_updated ? std::optional(Cause::update) : std::nullopt;
  }

  // Whether the leader could have decided in this state to take the allocation. Otherwise the state is no excuse.
  static bool was_due(const State& state, Cause cause, const model::Allocation& taken) {
    const Alloc then = state.alloc(taken.id);
    const auto node = state.node(taken.node_id);
    if (then == nullptr || node == nullptr) return false;
    if (cause == Cause::restart)
      return std::ranges::any_of(then->task_states,
                                 [](const auto& task) { return task.second.restart_max_parallel > 0; });
    return cause != Cause::migration || node->drain_strategy ||
           (!taken.desired_transition.migrate_to.empty() && health_of(*then));
  }

  // Whether a replacement has been placed that cannot start until the allocation has stopped.
  static bool awaits_its_stop(const State& state, const model::Allocation& alloc) {
    const Alloc next = incoming_of(state, alloc);
    return next != nullptr && !next->handover->overlaps();
  }

  static bool is_promoted(const model::Allocation& before, const model::Allocation& after) {
    return is_canary(before) && !is_canary(after) && before.deployment_id == after.deployment_id;
  }

  static bool is_fit_for_promotion(const Change& change, const model::Allocation& canary) {
    const auto passes = [&](const State& state) {
      const Alloc then = state.alloc(canary.id);
      return then != nullptr && health_of(*then) == true && (passes_checks(*then) || is_flapping(*then));
    };
    const bool is_long_known =
        !passes(change.before) && change.hosts != nullptr && change.hosts->serves(canary) == false;
    return !is_long_known && change.was_right(passes);
  }

  // A system job has a spare canary if one returns with its node, after another has taken its place.
  static Wrong judge_promotion(const Change& change, const model::Allocation& before, const model::Allocation& after) {
    if (!is_promoted(before, after) || !updates_heed_checks(spec_of(after)) || is_fit_for_promotion(change, after))
      return std::nullopt;
    const auto fit = std::ranges::count_if(change.allocs, [&](const Edit<model::Allocation>& one) {
      return one.before != nullptr && one.after != nullptr && one.after->task_group == after.task_group &&
             is_promoted(*one.before, *one.after) && is_fit_for_promotion(change, *one.after);
    });
    const auto deployment = change.after.deployment(after.deployment_id);
    if (deployment != nullptr && fit >= std::max(1, deployment->task_groups.at(after.task_group).desired_canaries))
      return std::nullopt;
    return fmt::format("the canary {} is promoted while its checks fail", title_of(after));
  }

  Floor floor_of(const Change& change, const State& state, const Group& group, Cause cause,
                 const model::Allocation& taken) const {
    switch (cause) {
      case Cause::migration: {
        const auto drain = state.node(taken.node_id)->drain_strategy;
        if (drain && drain->is_over(change.now + terms_.clock_error)) return {};
        // Such a migration takes nothing away until its replacement serves, which OVERLAP checks.
        if (group.spec->migrate && group.spec->migrate->start_before_stop && !has_one_writer(*group.spec) &&
            !has_one_writer(spec_of(taken)) && !holds_its_port_everywhere(state, group))
          return {};
        return {group.count() - (group.spec->migrate ? group.spec->migrate->max_parallel : 1), "a migration"};
      }
      case Cause::update:
        if (!rolls(*group.job, *group.spec) || excused("older servers", terms_.has_older_servers) ||
            is_on_trial(state, taken))
          return {};
        return {group.count() - group.spec->update->max_parallel, "an update"};
      case Cause::restart: {
        std::int64_t limit = 0;
        for (const auto& [name, task] : taken.task_states)
          limit = std::max<std::int64_t>(limit, task.restart_max_parallel);
        const auto is_present = [&](const Alloc& one) { return is_live(*one) && is_on_ready_node(state, *one); };
        return {(is_per_node(*group.job) ? std::ranges::count_if(group.allocs, is_present) : group.count()) - limit,
                "a rolling restart"};
      }
      case Cause::lower_count:
        if (has_fixed_indexes(*group.job, *group.spec)) return {};
        if (std::ranges::none_of(change.allocs, [&](const auto& one) {
              return one.before != nullptr && one.after != nullptr && one.after->server_terminal() &&
                     gives_its_room(change, *one.after);
            }))
          return {group.count(), "a lower count"};
        if (!rolls(*group.job, *group.spec)) return {};
        return {group.count() - group.spec->update->max_parallel - given_up(change, state, group, false).uncovered,
                "a lower count that needs room"};
      case Cause::spread:
        return {group.count(), "a move for the spread"};
    }
    return {};
  }

  static bool serves(const Change& change, const State& state, const Group& group, const model::Allocation& alloc) {
    if (!is_reported_serving(state, alloc)) return false;
    return change.hosts == nullptr || group.allocs.size() > max_asked_on_hosts || change.hosts->serves(alloc) != false;
  }

  static bool is_marked(const model::Allocation& alloc) {
    return is_migrating(alloc) || alloc.desired_transition.has_restart_turn();
  }

  bool remains(const Change& change, const State& state, const Group& group, Cause cause,
               const model::Allocation& alloc) const {
    const Alloc later = change.after.alloc(alloc.id);
    const Alloc latest = change.before.alloc(alloc.id);
    const model::Allocation& decided = later != nullptr && later != latest ? *later : alloc;
    const bool is_in_service =
        passes_checks(alloc) ? serves(change, state, group, alloc) : counts_as_serving(state, alloc);
    if (cause == Cause::spread) return is_in_service && !decided.server_terminal();
    if (cause == Cause::lower_count)
      return is_in_service && !(decided.server_terminal() && decided.index() >= group.count()) &&
             !is_unproven_move(state, group, alloc);
    // The leader orders its marks, turns and plans, so it cannot have missed one. An operator's stop can overtake them.
    const bool is_taken = is_moved_by_hand(alloc) || is_stranded(change.before, alloc.id)
                              ? is_migrating(alloc) || decided.desired_transition.has_restart_turn()
                              : is_marked(decided) || (later != nullptr && is_marked(*later));
    if (decided.server_terminal() || is_taken || awaits_its_stop(change.after, decided) ||
        (cause == Cause::migration && !health_of(alloc)))
      return false;
    const bool ignores_checks = cause == Cause::update ? !updates_heed_checks(spec_of(alloc))
                                                       : cause == Cause::migration && group.spec->migrate &&
                                                             group.spec->migrate->health_check != "checks";
    return ignores_checks ? model::is_running(alloc) : is_in_service;
  }

  Wrong judge_group(const Change& change, const State& state, Cause cause, const Allocs& taken) const {
    const Group group = group_in(state, *taken.front());
    if (!group.is_wanted()) return std::nullopt;
    const auto left = std::ranges::count_if(
        group.allocs, [&](const Alloc& one) { return remains(change, state, group, cause, *one); });
    if (left >= group.count() && !is_per_node(*group.job)) return std::nullopt;
    for (const Alloc& one : taken) {
      const Alloc then = state.alloc(one->id);
      if (!serves(change, state, group, *then) || then->desired_transition.has_restart_turn()) continue;
      Floor floor = floor_of(change, state, group, cause, *then);
      if (left < floor.instances && cause < Cause::lower_count)
        floor.instances -= given_up(change, state, group, cause == Cause::migration).uncovered;
      if (judged(left < floor.instances))
        return fmt::format("{} takes {} away and leaves {} serving in {}, which needs {}", floor.action,
                           title_of(*then), left, group.title(), floor.instances);
    }
    return std::nullopt;
  }
};

}  // namespace

std::unique_ptr<Promise> make_availability(const Terms& terms, const Past& past) {
  return std::make_unique<Availability>(terms, past);
}

}  // namespace simulator::promises
