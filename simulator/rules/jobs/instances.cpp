// INSTANCES: a group of a service or batch job never has more live allocations than its count plus its canaries. It
// eventually reaches its count, with a unique index for each allocation. Lost, disconnected and migrating allocations
// are replaced regardless of any deployment. Batch work that was killed is run again, unless a drain ended it.
// Until canaries are promoted, the count of the old version applies. Otherwise an index above the count stays only
// while it serves in place of a lower one.
#include <algorithm>
#include <array>
#include <map>
#include <set>
#include <tuple>

#include <fmt/format.h>

#include "simulator/rules/jobs/list.hpp"
#include "simulator/rules/jobs/pairs.hpp"
#include "simulator/rules/jobs/room.hpp"
#include "simulator/rules/jobs/spread_moves.hpp"
#include "simulator/rules/jobs/volumes.hpp"

namespace simulator::promises {
namespace {

class Instances final : public Promise {
 public:
  using Promise::Promise;

  Wrong changed(const Change& change) override {
    for (const auto& [before, after] : change.jobs) {
      if (after == nullptr || (before != nullptr && before->job_modify_index == after->job_modify_index)) continue;
      for (const model::TaskGroup& spec : after->task_groups)
        if (spec.update && spec.update->canary > 0)
          note_instances(change.before, *after, spec, group_in(change.before, *after, spec.name).allocs);
    }
    std::set<std::pair<std::string_view, bool>> seen;  // a plan covers one job
    for (const auto& [before, after] : change.allocs) {
      if (before != nullptr || is_per_node(*after->job)) continue;
      const model::Allocation& placed = *after;
      note_late_placement(change, placed);
      if (!change.was_right([&](const State& state) { return may_have_its_index(state, placed); }))
        return fmt::format("{} is placed with a new index above its group's count", title_of(placed));
      if (!seen.emplace(placed.task_group, is_canary(placed)).second) continue;
      if (!change.was_right([&](const State& state) { return is_within_count(change, state, placed); }))
        return fmt::format("{} is placed, and its group then has more live {}", title_of(placed),
                           is_canary(placed) ? "canaries than its update block allows" : "allocations than its count");
    }
    return std::nullopt;
  }

  void restored(const Moment& moment) override {
    for (const Group& group : moment.groups)
      if (group.is_wanted()) note_instances(moment.state, *group.job, *group.spec, group.allocs);
  }

  void owed(const Moment& moment, Debts& debts) const override {
    for (const Group& group : moment.groups) {
      if (!group.is_wanted() || is_per_node(*group.job)) continue;
      std::set<std::string_view> names;
      std::int64_t settled = 0;
      std::int64_t serving = 0;
      Allocs stand_ins;
      for (const Alloc& alloc : group.allocs) {
        if (is_on_trial(moment.state, *alloc) || !is_settled(moment.state, *alloc)) continue;
        if (outgoing_of(moment.state, *alloc) != nullptr) continue;
        serving += (counts_as_serving(moment.state, *alloc) || may_stand_in(moment.state, group, *alloc)) &&
                           !alloc->desired_transition.has_restart_turn() &&
                           !is_unproven_move(moment.state, group, *alloc)
                       ? 1
                       : 0;
        if (may_stand_in(moment.state, group, *alloc))
          stand_ins.push_back(alloc);
        else
          ++settled;
        if (!names.insert(alloc->name).second)
          debts.push_back(fmt::format("allocation name {} is used twice", alloc->name));
        if (alloc->index() >= group.count() && !may_stand_in(moment.state, group, *alloc) &&
            !past_.is_held(moment.state, group))
          debts.push_back(fmt::format("{} has an index that is too high for its group's count", title_of(*alloc)));
      }
      if (!stand_ins.empty() && serving > allowed_count(moment.state, group))
        debts.push_back(title_of(*stand_ins.front()) + " is above the count, and stays although enough others serve");
      if (judged(settled > allowed_count(moment.state, group)))
        debts.push_back(group.title() + " has more live allocations than its count");
      if (settled >= group.count()) continue;
      owe_repairs(moment, group, debts);
      if (!past_.is_held(moment.state, group) && places_taken(moment, group) < group.count())
        owe_placement(moment, group, nullptr, group.title() + " has fewer allocations than its count", debts);
    }
  }

 private:
  using GroupVersion = std::tuple<std::string, std::string, std::uint64_t, std::string>;
  static GroupVersion group_version(const model::Job& job, const model::TaskGroup& spec) {
    return {job.namespace_, job.id, job.job_modify_index, spec.name};
  }

  // After a failed deployment, an older version fills the failed version's count. So the old count cannot always be
  // read from the allocations' own versions.
  void note_instances(const State& state, const model::Job& job, const model::TaskGroup& spec, const Allocs& allocs) {
    std::set<std::string_view> names;
    for (const Alloc& alloc : allocs)
      if (!alloc->server_terminal() && !is_on_trial(state, *alloc)) names.insert(alloc->name);
    earlier_instances_[group_version(job, spec)] = std::ssize(names);
  }

  // A plan for the earlier version may be committed after the new one is registered. Its instances are earlier ones.
  void note_late_placement(const Change& change, const model::Allocation& placed) {
    const auto job = change.after.job(placed.namespace_, placed.job_id);
    if (job == nullptr || job->job_modify_index <= change.oldest_index || is_canary(placed)) return;
    const Group group = group_in(change.after, placed);
    if (group.spec == nullptr) return;
    const auto known = earlier_instances_.find(group_version(*job, *group.spec));
    if (known == earlier_instances_.end()) return;
    const std::int64_t at_registration = known->second;
    note_instances(change.after, *job, *group.spec, group.allocs);
    known->second = std::max(known->second, at_registration);
  }

  static bool may_stand_in(const State& state, const Group& group, const model::Allocation& alloc) {
    return alloc.index() >= group.count() && !has_fixed_indexes(*group.job, *group.spec) &&
           (counts_as_serving(state, alloc) || is_flapping(alloc));
  }

  static bool may_have_its_index(const State& state, const model::Allocation& placed) {
    const model::TaskGroup* const spec = bare_group_in(state, placed).spec;
    return is_canary(placed) || spec == nullptr || placed.index() < spec->count.value_or(1) ||
           std::ranges::count(group_in(state, placed).allocs, placed.name, &model::Allocation::name) > 0;
  }

  std::int64_t allowed_count(const State& state, const Group& group) const {
    std::int64_t count = group.count();
    const auto deployment = past_.deployment_of(state, *group.job);
    if (deployment == nullptr || !awaits_promotion(*deployment, group.spec->name)) return count;
    for (const Alloc& alloc : group.allocs)
      if (!alloc->server_terminal()) count = std::max<std::int64_t>(count, spec_of(*alloc).count.value_or(1));
    const auto earlier = earlier_instances_.find(group_version(*group.job, *group.spec));
    return earlier == earlier_instances_.end() ? count : std::max(count, earlier->second);
  }

  // Returns whether the group stays within its count, or its canary count if `placed` is a canary. It counts the live
  // allocations in `state`, plus those that the change places, minus those that the change stops.
  bool is_within_count(const Change& change, const State& state, const model::Allocation& placed) const {
    const Group group = group_in(state, placed);
    if (group.spec == nullptr) return false;
    const auto counts = [&](const model::Allocation& alloc) {
      return is_live(alloc) &&
             (alloc.create_index > state.index() ? is_canary(alloc) : is_on_trial(state, alloc)) == is_canary(placed);
    };
    std::int64_t live = std::ranges::count_if(group.allocs, [&](const Alloc& alloc) {
      const Alloc later = change.after.alloc(alloc->id);
      return counts(*alloc) && is_on_ready_node(state, *alloc) && later != nullptr && is_live(*later) &&
             outgoing_of(change.after, *later) == nullptr && (is_canary(placed) || !may_stand_in(state, group, *alloc));
    });
    bool adds = false;
    for (const auto& [before, after] : change.allocs) {
      if (before != nullptr || after->task_group != placed.task_group || !counts(*after)) continue;
      if (after->handover) continue;  // its instance is counted already
      ++live;
      const Alloc previous = change.before.alloc(after->previous_allocation);
      adds = adds || previous == nullptr || !is_live(*previous) || is_live(*change.after.alloc(previous->id));
    }
    // After a promotion, the part of a plan that stops surplus allocations may be rejected. So if the state changed
    // during planning, accept a plan that only replaces live allocations.
    if (!adds && !change.is_undisturbed_since(change.oldest_index)) return true;
    return live <= (!is_canary(placed)   ? std::max(allowed_count(state, group), allowed_count(change.after, group))
                    : group.spec->update ? group.spec->update->canary
                                         : 0);
  }

  // Whether `replace = false` or `stop_on_client_after` prevents replacing this allocation on an unresponsive node.
  bool is_left_alone(const Moment& moment, const Group& group, const model::Allocation& alloc) const {
    const auto since = past_.silent_since(alloc.node_id);
    return std::ranges::any_of(std::array{group.spec, &spec_of(alloc)}, [&](const model::TaskGroup* spec) {
      const auto wait = stop_on_client_after(*spec);
      const WallTime from = std::max(since.value_or(WallTime{}), WallTime{alloc.modify_time});
      return (!replaces_disconnected(*spec) && lost_after(*spec)) ||
             (wait && !is_over(moment.now, from, *wait + terms_.silence));
    });
  }

  // Returns whether the first reschedule attempt of a disconnected allocation is due. Such an allocation is replaced
  // according to its reschedule policy, as if it had failed.
  bool has_first_attempt(const Moment& moment, const model::Allocation& alloc) const {
    const auto since = past_.silent_since(alloc.node_id);
    const model::TaskGroup& spec = spec_of(alloc);
    return may_be_rescheduled(spec) && !alloc.reschedule_tracker && since &&
           is_over(moment.now, *since, spec.reschedule_policy->delay);
  }

  void owe_repairs(const Moment& moment, const Group& group, Debts& debts) const {
    if (places_taken(moment, group) > group.count()) return;
    for (const Alloc& alloc : group.allocs) {
      if (alloc->terminal() || is_on_trial(moment.state, *alloc) || !alloc->next_allocation.empty()) continue;
      const auto node = moment.state.node(alloc->node_id);
      const bool is_silent =
          node == nullptr || node->status == model::NodeStatus::down || node->status == model::NodeStatus::disconnected;
      if (is_silent ? is_left_alone(moment, group, *alloc) : !is_migrating(*alloc)) continue;
      // A stand-in is never replaced. It keeps serving until a lower instance does, or the drain's deadline passes.
      if (!is_silent && alloc->index() >= allowed_count(moment.state, group)) continue;
      if (node != nullptr && node->status == model::NodeStatus::disconnected && !has_first_attempt(moment, *alloc))
        continue;
      const char* const why = is_silent ? "is on an unresponsive node" : "is marked for migration";
      owe_placement(moment, group, alloc->job.get(), fmt::format("{} {} but is not replaced", title_of(*alloc), why),
                    debts);
    }
  }

  // Whether an operator has stopped this batch instance, and its reschedule policy now calls for another attempt.
  bool is_rerun_due(const Moment& moment, const Group& group, const std::string& name, const Ending& ending) const {
    if (ending.how != Ending::How::interrupted || !may_be_rescheduled(*group.spec)) return false;
    const model::ReschedulePolicy& policy = *group.spec->reschedule_policy;
    return std::ranges::any_of(group.allocs, [&](const Alloc& alloc) {
      if (alloc->name != name || alloc->alloc_modify_index < ending.index || !alloc->next_allocation.empty() ||
          !has_version(*alloc, *group.job))
        return false;
      const std::int64_t used = alloc->reschedule_tracker ? std::ssize(alloc->reschedule_tracker->events) : 0;
      return (policy.unlimited || used < policy.attempts) &&
             is_over(moment.now, WallTime{alloc->modify_time},
                     used == 0 ? policy.delay : std::max(policy.delay, policy.max_delay));
    });
  }

  // Counts the allocation names that need no placement: names that are in use, and names whose last allocation has
  // ended and does not have to be replaced.
  std::int64_t places_taken(const Moment& moment, const Group& group) const {
    std::set<std::string_view> names;
    const bool ends = is_batch(*group.job);
    for (const Alloc& alloc : group.allocs) {
      const bool is_done = ends && alloc->client_status == model::ClientStatus::complete && !was_cut_short(*alloc);
      const bool is_replaced = alloc->terminal() && !alloc->next_allocation.empty();
      if (is_on_trial(moment.state, *alloc) || (is_replaced && !is_done) || alloc->index() >= group.count()) continue;
      const bool is_lost = alloc->client_status == model::ClientStatus::lost || !alloc->alloc_states.empty();
      if (!alloc->terminal() || (is_done && has_version(*alloc, *group.job)) ||
          (is_lost && is_left_alone(moment, group, *alloc)))
        names.insert(alloc->name);
    }
    for (const auto& [name, ending] : past_.endings(*group.job, group.spec->name))
      if (!ends || (ending.version == group.job->version && !is_rerun_due(moment, group, name, ending)))
        names.insert(name);
    return std::ssize(names);
  }

  std::map<GroupVersion, std::int64_t> earlier_instances_;  // how many the group had when that version was registered
};

}  // namespace

std::unique_ptr<Promise> make_instances(const Terms& terms, const Past& past) {
  return std::make_unique<Instances>(terms, past);
}

}  // namespace simulator::promises
