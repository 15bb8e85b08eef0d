// System and sysbatch jobs: one allocation a group on every node that can run it (server-internals.md §15).
#include <algorithm>

#include "core/scheduler/job_diff.hpp"
#include "core/scheduler/pass.hpp"

namespace core::scheduler {
namespace {

using model::Allocation;
using model::ClientStatus;

class System {
 public:
  System(Pass& pass, const state::State& snapshot, const model::Evaluation& eval, const model::Job& job,
         bool deployments)
      : pass_(pass), snapshot_(snapshot), eval_(eval), job_(job), rollout_(snapshot, &job, eval, deployments) {}

  void run() {
    snapshot_.allocs_of_job(eval_.namespace_, eval_.job_id, [&](const state::Ref<Allocation>& alloc) {
      look_at(*alloc);
      return true;
    });
    for (const model::TaskGroup& group : job_.task_groups) {
      pass_.out().plan.annotations.try_emplace(group.name);
      if (group.count.value_or(1) > 0) settle(group, changes_[group.name]);
    }
    pass_.begin(rollout_.finish());
    for (const model::TaskGroup& group : job_.task_groups) {
      const Changes& changes = changes_[group.name];
      for (const InPlace& in_place : changes.in_place) {
        pass_.selector().stop(*in_place.alloc);
        pass_.keep(in_place);
      }
      for (const Allocation* alloc : changes.replaced) replace(*alloc, group, changes.canarying);
      for (const SlotIndex slot : changes.missing)
        if (place(group, slot, nullptr, changes.canarying && ended_canaries_.contains({group.name, slot})))
          ++pass_.out().plan.annotations[group.name].place;
    }
  }

 private:
  using Key = std::pair<std::string_view, SlotIndex>;  // group and node
  /// What is to be done about a group.
  struct Changes {
    std::vector<const Allocation*> kept;
    std::vector<InPlace> in_place;
    std::vector<const Allocation*> replaced;
    std::vector<SlotIndex> missing;
    bool canarying = false;  // what is replaced is a canary
  };

  model::DesiredUpdates& updates(const Allocation& alloc) { return pass_.out().plan.annotations[alloc.task_group]; }

  void stop(const Allocation& alloc, std::string_view why, ClientStatus status = ClientStatus::pending) {
    pass_.stop({&alloc, why, status});
    ++updates(alloc).stop;
  }

  void look_at(const Allocation& alloc) {
    const auto node = snapshot_.node(alloc.node_id);
    const bool gone = node == nullptr || node->status == model::NodeStatus::down;
    if (alloc.terminal()) {
      const bool open = alloc.client_status == ClientStatus::running || alloc.client_status == ClientStatus::pending;
      if (alloc.server_terminal() && open && gone) pass_.stop({&alloc, lost_with_node, ClientStatus::lost});
      if (rollout_.is_canary(alloc))
        if (const SlotIndex slot = pass_.cluster().find(alloc.node_id); slot != no_slot)
          if (const auto* const group = job_.find_group(alloc.task_group)) ended_canaries_.insert({group->name, slot});
      remember_end(alloc);
      return;
    }
    const model::TaskGroup* const group = job_.find_group(alloc.task_group);
    if (gone && (node == nullptr || group == nullptr)) return stop(alloc, lost_with_node, ClientStatus::lost);
    if (gone) return pass_.lose_sight_of(alloc);  // nothing takes its place: it may come back with its node
    if (group == nullptr || group->count.value_or(1) <= 0) return stop(alloc, not_needed);
    if (alloc.desired_transition.migrate.value_or(false)) return stop(alloc, node_tainted);
    if (!wants_pool(job_, node->node_pool) || !wants_datacenter(job_, node->datacenter)) return stop(alloc, not_needed);
    const SlotIndex slot = pass_.cluster().find(alloc.node_id);
    if (slot == no_slot) {
      ++updates(alloc).ignore;  // draining, ineligible or away for a while: it may go on
      return;
    }
    if (!pass_.selector().feasible(*group, slot) || !there_.insert({group->name, slot}).second)
      return stop(alloc, not_needed);
    update(alloc, *group, slot);
  }

  /// A sysbatch task that has ended on a node is not run there again, unless the job has changed.
  void remember_end(const Allocation& alloc) {
    const bool ended = alloc.client_status == ClientStatus::complete || alloc.client_status == ClientStatus::failed;
    if (job_.type != "sysbatch" || !ended || alloc.server_terminal()) return;
    const bool older = alloc.job == nullptr || alloc.job->version < job_.version;
    const SlotIndex slot = pass_.cluster().find(alloc.node_id);
    const model::TaskGroup* const group = job_.find_group(alloc.task_group);
    if (older || slot == no_slot || group == nullptr) return;
    there_.insert({group->name, slot});
    ++updates(alloc).ignore;
  }

  void update(const Allocation& alloc, const model::TaskGroup& group, SlotIndex slot) {
    Changes& changes = changes_[group.name];
    const bool same = alloc.job != nullptr && alloc.job->job_modify_index == job_.job_modify_index;
    if (same) {
      changes.kept.push_back(&alloc);
      ++updates(alloc).ignore;
      return;
    }
    if (alloc.job != nullptr && !needs_replacement(*alloc.job, job_, group.name)) {
      pass_.selector().stop(alloc);
      const bool fits = pass_.selector().can_stay(group, slot, alloc.allocated_resources);
      pass_.selector().restore(alloc);
      if (fits) {
        changes.in_place.push_back({&alloc, &group});
        ++updates(alloc).in_place_update;
        return;
      }
    }
    changes.replaced.push_back(&alloc);
  }

  /// As many as may change now are replaced; the others wait for those to be healthy.
  void settle(const model::TaskGroup& group, Changes& changes) {
    for (SlotIndex slot = 0; slot < pass_.cluster().size(); ++slot)
      if (!there_.contains({group.name, slot}) && pass_.selector().feasible(group, slot) &&
          pass_.cluster().volumes().has_plugins(group, pass_.cluster().node(slot)))
        changes.missing.push_back(slot);
    Rollout::Part part = rollout_.part_of(group);
    const bool changed = !changes.replaced.empty() || !changes.in_place.empty();
    const std::size_t total = changes.replaced.size() + changes.in_place.size() + changes.missing.size();
    if (!part.known) {
      part.state.desired_total = static_cast<std::int32_t>(total);
      part.state.desired_canaries = rollout_.system_canaries(group, changes.replaced.size());
    }
    changes.canarying = part.canarying();
    const std::int32_t allowed = changes.canarying
                                     ? further_canaries(group, part, changes)
                                     : rollout_.may_change(group, part, changes.kept, !changes.replaced.empty());
    rollout_.settle(group, std::move(part), changed || changes.kept.empty(), total > 0);
    const std::size_t going = rollout_.first_to_go(group, changes.kept, changes.replaced, allowed);
    pass_.out().plan.annotations[group.name].ignore += changes.replaced.size() - going;
    changes.replaced.resize(going);
  }

  /// Beside those that are there, and those that take the place of one that has ended.
  std::int32_t further_canaries(const model::TaskGroup& group, const Rollout::Part& part,
                                const Changes& changes) const {
    if (rollout_.is_paused() || rollout_.has_failed()) return 0;
    const auto there =
        std::ranges::count_if(changes.kept, [this](const Allocation* alloc) { return rollout_.is_canary(*alloc); });
    const auto anew = std::ranges::count_if(
        changes.missing, [&](SlotIndex slot) { return ended_canaries_.contains({group.name, slot}); });
    return part.state.desired_canaries - static_cast<std::int32_t>(there + anew);
  }

  void replace(const Allocation& alloc, const model::TaskGroup& group, bool by_a_canary) {
    pass_.stop({&alloc, being_updated});
    ++updates(alloc).destructive_update;
    if (!place(group, pass_.cluster().find(alloc.node_id), &alloc, by_a_canary)) return pass_.unstop(alloc);
    if (by_a_canary) ++updates(alloc).canary;
  }

  bool place(const model::TaskGroup& group, SlotIndex slot, const Allocation* previous, bool canary) {
    Missing missing{&group, model::alloc_name(job_.id, group.name, 0), previous, false, {}};
    missing.canary = canary;
    pass_.cluster().look_for_volumes(group, missing.name);
    if (const auto choice = pass_.selector().select_on(group, slot)) {
      pass_.place(*choice, missing);
      return true;
    }
    std::optional<model::AllocMetric> why;
    if (!pass_.has_failed(group)) why = pass_.selector().metrics();
    if (pass_.place_on_full_node(pass_.selector(), missing, slot)) return true;
    pass_.fail(group, why);
    return false;
  }

  Pass& pass_;
  const state::State& snapshot_;
  const model::Evaluation& eval_;
  const model::Job& job_;
  Rollout rollout_;
  std::set<Key> there_;                          // nodes that have the group's allocation, or need none
  std::set<Key> ended_canaries_;                 // nodes where one ran; what comes next there is one, too
  std::map<std::string_view, Changes> changes_;  // by group
};

}  // namespace

void plan_system(Pass& pass, const state::State& snapshot, const model::Evaluation& eval, const model::Job& job,
                 bool deployments) {
  System(pass, snapshot, eval, job, deployments).run();
}

}  // namespace core::scheduler
