#include "core/scheduler/system_survey.hpp"

#include <utility>

#include "core/scheduler/disconnect.hpp"
#include "core/scheduler/job_diff.hpp"
#include "core/scheduler/late_update.hpp"
#include "core/scheduler/reschedule.hpp"
#include "core/scheduler/update_rule.hpp"

namespace core::scheduler {
namespace {

class SystemSurvey {
 public:
  SystemSurvey(Pass& pass, const state::State& snapshot, const model::Evaluation& eval, const model::Job& job,
               WallTime now)
      : pass_(pass), snapshot_(snapshot), eval_(eval), job_(job), now_(now), is_sysbatch_(job.is_sysbatch()) {}

  std::map<std::string_view, SystemGroup> run() {
    for (const model::TaskGroup& group : job_.task_groups)
      if (group.count.value_or(1) > 0)
        groups_.emplace(group.name, Group{&group, {}, std::vector<Place>(pass_.cluster().size())});
    snapshot_.allocs_of_job(job_.namespace_, job_.id, [&](const state::Ref<model::Allocation>& alloc) {
      look_at(*alloc);
      return true;
    });
    std::map<std::string_view, SystemGroup> out;
    for (auto& [name, group] : groups_) {
      find_vacancies(group);
      out.emplace(name, std::move(group.found));
    }
    return out;
  }

 private:
  /// The state of one group on one node.
  struct Place {
    bool is_taken = false;                    // has a live allocation
    bool is_done = false;                     // sysbatch only: the current version has ended here
    const model::Allocation* last = nullptr;  // the newest terminal or stopping allocation
  };
  struct Group {
    const model::TaskGroup* spec;
    SystemGroup found;
    std::vector<Place> places;  // indexed by the node's slot
  };

  model::DesiredUpdates& updates(const model::Allocation& alloc) {
    return pass_.out().plan.annotations[alloc.task_group];
  }

  void look_at(const model::Allocation& alloc) {
    const auto found = groups_.find(alloc.task_group);
    Group* const group = found != groups_.end() ? &found->second : nullptr;
    const auto node = snapshot_.node(alloc.node_id);
    const bool down = node == nullptr || node->status == model::NodeStatus::down;
    if (alloc.terminal()) {
      if (down && !alloc.client_terminal()) pass_.stop({&alloc, lost_with_node, model::ClientStatus::lost});
      if (group != nullptr) note_end(*group, alloc);
      return;
    }
    const bool silent = down || node->status == model::NodeStatus::disconnected;
    const bool wanted = group != nullptr && node != nullptr && wants_pool(job_, node->node_pool) &&
                        wants_datacenter(job_, node->datacenter);
    const bool migrates = alloc.is_migrating();
    if (silent && (!wanted || migrates || !is_waited_for(alloc, *group->spec, down)))
      return stop(group, alloc, lost_with_node, model::ClientStatus::lost);
    if (!wanted) return stop(group, alloc, not_needed);
    if (migrates) return stop(group, alloc, node_tainted);
    if (silent) {
      pass_.lose_sight_of(alloc);
      if (!is_older(alloc, job_)) group->found.unreachable.push_back(&alloc);
      return;
    }
    if (alloc.client_status != model::ClientStatus::unknown && lost_after(*group->spec) && away_since(alloc))
      group->found.returned.push_back(&alloc);
    look_at_live(*group, alloc);
  }

  /// Whether to keep an allocation on an unreachable node instead of marking it lost. A system allocation is kept,
  /// because it cannot run elsewhere. A sysbatch allocation is kept only while its node is disconnected and
  /// `lost_after` has not passed, because the job must eventually finish.
  bool is_waited_for(const model::Allocation& alloc, const model::TaskGroup& group, bool down) const {
    if (!is_sysbatch_) return true;
    const auto timeout = lost_after(group);
    if (down || !timeout) return false;
    const auto since = away_since(alloc);
    return !since || now_ < *since + *timeout;
  }

  void look_at_live(Group& group, const model::Allocation& alloc) {
    const bool is_current = !is_older(alloc, job_);
    const SlotIndex slot = pass_.cluster().find(alloc.node_id);
    if (slot != no_slot && std::exchange(group.places[slot].is_taken, true)) return stop(&group, alloc, not_needed);
    const bool feasible = slot == no_slot || pass_.selector().may_stay(*group.spec, slot);
    // Stop the allocation if its node is no longer feasible, with two exceptions. A sysbatch allocation may finish,
    // because it would not be placed again. An unavailable driver is tolerated, because the task may still be running
    // and the driver may soon recover. Devices that are unhealthy or gone do not count, for the same reason.
    if (is_current && !feasible && !is_sysbatch_ &&
        !GroupRules(*group.spec, false).lacks_driver(pass_.cluster().node(slot)))
      return stop(&group, alloc, not_needed);
    if (is_current) group.found.current.push_back(&alloc);
    if (is_current || slot == no_slot)  // allocations on draining or ineligible nodes are not updated
      ++updates(alloc).ignore;
    else if (feasible && can_change_in_place(alloc, *group.spec))
      group.found.in_place.push_back(&alloc);
    else if (feasible && pass_.selector().feasible(*group.spec, slot))
      group.found.outdated.push_back(&alloc);
    else
      group.found.misplaced.push_back(&alloc);
  }

  bool can_change_in_place(const model::Allocation& alloc, const model::TaskGroup& group) {
    return UpdateRule(snapshot_, job_, pass_.cluster(), pass_.selector()).kind_of(alloc, group) == UpdateKind::in_place;
  }

  void stop(Group* group, const model::Allocation& alloc, std::string_view why,
            model::ClientStatus status = model::ClientStatus::pending) {
    pass_.stop({&alloc, why, status});
    ++updates(alloc).stop;
    if (group != nullptr) note_end(*group, alloc);
  }

  void note_end(Group& group, const model::Allocation& alloc) {
    const bool is_current = !is_older(alloc, job_);
    if (is_current) group.found.ended.push_back(&alloc);
    const SlotIndex slot = pass_.cluster().find(alloc.node_id);
    if (slot == no_slot) return;
    Place& place = group.places[slot];
    if (place.last == nullptr || place.last->create_index < alloc.create_index) place.last = &alloc;
    if (is_sysbatch_ && is_current && !std::exchange(place.is_done, true) && alloc.terminal()) ++updates(alloc).ignore;
  }

  /// Whether this evaluation must not replace `last`, which ended on its client. A failure frees resources, which wakes
  /// the job's blocked evaluation. If that evaluation replaced allocations that failed after its creation, a task that
  /// cannot start would be placed in a loop. The same applies to evaluations created by another group's deployment.
  bool is_postponed(const model::TaskGroup& group, const model::Allocation* last) const {
    if (last == nullptr || last->server_terminal() || !last->client_terminal() || is_older(*last, job_)) return false;
    if (eval_.status == model::EvalStatus::blocked) return last->modify_index > eval_.create_index;
    // Each node's late update ends with such an evaluation, which must not retry all nodes that failed before it.
    if (eval_.triggered_by == model::EvalTrigger::rolling_update)
      return counts_as_failed(*last) && !is_late_update(snapshot_, *last);
    const bool is_rolled_out = group.update && group.update->max_parallel > 0;
    return eval_.triggered_by == model::EvalTrigger::deployment_watcher && !is_rolled_out;
  }

  void find_vacancies(Group& group) {
    for (SlotIndex slot = 0; slot < group.places.size(); ++slot) {
      if (!pass_.selector().feasible(*group.spec, slot)) continue;
      group.found.has_feasible_node = true;
      const Place& place = group.places[slot];
      if (place.is_taken || place.is_done) continue;
      if (is_postponed(*group.spec, place.last))
        group.found.postponed.push_back(place.last);
      else if (pass_.cluster().volumes().has_plugins(*group.spec, pass_.cluster().node(slot)))
        group.found.vacancies.push_back({slot, place.last});
    }
  }

  Pass& pass_;
  const state::State& snapshot_;
  const model::Evaluation& eval_;
  const model::Job& job_;
  WallTime now_;
  bool is_sysbatch_;
  std::map<std::string_view, Group> groups_;
};

}  // namespace

std::map<std::string_view, SystemGroup> survey_system_job(Pass& pass, const state::State& snapshot,
                                                          const model::Evaluation& eval, const model::Job& job,
                                                          WallTime now) {
  return SystemSurvey(pass, snapshot, eval, job, now).run();
}

}  // namespace core::scheduler
