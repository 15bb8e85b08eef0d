// System and sysbatch jobs: one allocation of each group on every node that can run it. system_survey.hpp says what is
// there; this file fills the vacancies, replaces older versions as fast as the update block allows, and keeps the
// deployment as large as the set of nodes is now.
#include <algorithm>
#include <set>

#include "core/scheduler/pass.hpp"
#include "core/scheduler/roster.hpp"
#include "core/scheduler/system_survey.hpp"

namespace core::scheduler {
namespace {

/// A new allocation that is to be part of the deployment, whose ID is known only after all groups.
struct DeployedPlacement {
  std::size_t index;  // in the plan
  bool is_canary;
};

/// One pass over one group.
class SystemGroupPass {
 public:
  SystemGroupPass(Pass& pass, const state::State& snapshot, const model::Job& job, const model::TaskGroup& group,
                  const SystemGroup& found, Rollout& rollout)
      : pass_(pass),
        snapshot_(snapshot),
        job_(job),
        group_(group),
        found_(found),
        rollout_(rollout),
        updates_(pass.out().plan.annotations[group.name]),
        part_(rollout.part_of(group)) {}

  /// `deployment`: that of the job's current version, in whatever status. Null: there is none.
  std::vector<DeployedPlacement> run(const model::Deployment* deployment) {
    const model::DeploymentState before = part_.state;
    const bool begins = !part_.known && needs_deployment(deployment);
    is_deployed_ = begins || (part_.known && deployment != nullptr && deployment->active());
    // A stable version has been tried: it was only scaled since, or all traces of that are collected.
    if (begins && !job_.stable)
      part_.state.desired_canaries = system_canaries(*group_.update, std::ssize(found_.outdated));
    take_stock();
    fill_vacancies();
    replace_outdated();
    if (is_deployed_) resize();
    stop_misplaced();
    if (!is_deployed_) return {};
    const model::DeploymentState& after = part_.state;
    if (!begins && (after.desired_total != before.desired_total || after.desired_canaries != before.desired_canaries))
      pass_.out().plan.deployment_sizes.push_back(
          {deployment->id, group_.name, after.desired_total, after.desired_canaries});
    const bool is_open = after.desired_total > after.healthy_allocs;
    rollout_.settle(group_, std::move(part_), begins, is_open);
    return std::move(placed_);
  }

 private:
  /// Nodes that have missed a version's deployment get the version without another, unless that one was cancelled
  /// because it had lost all its nodes. The version is then still untried.
  bool needs_deployment(const model::Deployment* deployment) const {
    const bool is_untried = deployment != nullptr && deployment->status == model::DeploymentStatus::cancelled;
    if (!rollout_.governs(group_) || (deployment != nullptr && !deployment->active() && !is_untried)) return false;
    const bool changes = !found_.outdated.empty() || !found_.in_place.empty();
    return !found_.has_run() || (changes && (is_untried || !job_.stable));  // stable: its deployment has been collected
  }

  void take_stock() {
    for (const auto* list : {&found_.current, &found_.unreachable, &found_.ended})
      for (const model::Allocation* alloc : *list) {
        const auto healthy = alloc->health();
        if (!healthy || !is_under_way(*alloc)) continue;
        if (*healthy) proven_.insert(alloc->node_id);
        if (!*healthy && !alloc->server_terminal()) has_unhealthy_ = true;
      }
    for (const auto* list : {&found_.current, &found_.postponed})
      for (const model::Allocation* alloc : *list) {
        if (rollout_.is_canary(*alloc)) ++canaries_;
        if (is_under_way(*alloc) && !proven_.contains(alloc->node_id)) ++in_flight_;
      }
    // An operator may promote a healthy canary whose node is silent. The leader would not, and needs another.
    for (const model::Allocation* alloc : found_.unreachable)
      if (!part_.state.auto_promote && rollout_.is_canary(*alloc) && alloc->health().value_or(false)) ++canaries_;
  }

  bool is_under_way(const model::Allocation& alloc) const { return is_deployed_ && rollout_.is_of_current(alloc); }
  bool is_canarying() const { return is_deployed_ && part_.canarying(); }
  bool is_held() const {
    return rollout_.governs(group_) && (rollout_.is_paused() || rollout_.has_failed() || has_unhealthy_);
  }

  /// A node that a distinct constraint excludes is not owed an allocation. For a sysbatch job it only has to wait until
  /// the others have ended.
  bool is_excluded(SlotIndex slot) { return job_.is_system() && pass_.selector().is_kept_apart(group_, slot); }

  /// No deployment keeps a node empty.
  void fill_vacancies() {
    for (const auto& [slot, previous] : found_.vacancies) {
      if (is_excluded(slot)) continue;
      const bool as_canary = is_canarying() && canaries_ < part_.state.desired_canaries && previous != nullptr &&
                             rollout_.is_canary(*previous);
      if (!place(slot, previous, as_canary)) {
        // A failed canary has cost one node already, so no other node gives up the old version in its place.
        if (as_canary && !previous->server_terminal()) ++canaries_;
        continue;
      }
      ++updates_.place;
      // An earlier version's run is marked as replaced, although it has ended.
      if (job_.is_sysbatch() && previous != nullptr && !previous->server_terminal())
        pass_.stop({previous, being_updated});
    }
  }

  /// Those that are not well go first. A node without room for the new version keeps the old one, and the next node
  /// is tried.
  void replace_outdated() {
    if (found_.outdated.empty()) return;
    AllocList present;
    for (const auto* list : {&found_.current, &found_.in_place, &found_.outdated})
      present.insert(present.end(), list->begin(), list->end());
    for (const model::Allocation* alloc : found_.postponed)
      if (is_under_way(*alloc) && !proven_.contains(alloc->node_id)) present.push_back(alloc);
    Roster roster(snapshot_, job_, group_, Roster::Purpose::update, present);
    if (is_deployed_) roster.add_placements(std::ssize(placed_));
    const auto may_replace = [&](const model::Allocation& alloc) {
      if (!rollout_.governs(group_)) return true;
      return !is_held() && (is_canarying() ? canaries_ < part_.state.desired_canaries : roster.take(alloc).has_value());
    };
    for (const model::Allocation* alloc : roster.in_order(found_.outdated)) {
      if (waiting_ > 0 || !may_replace(*alloc)) {
        ++waiting_;
        ++updates_.ignore;
        continue;
      }
      const SlotIndex slot = pass_.cluster().find(alloc->node_id);
      pass_.stop({alloc, being_updated});
      if (is_excluded(slot) && !is_canarying()) {
        roster.leave_out(*alloc);
        ++updates_.stop;
        continue;
      }
      if (!place(slot, alloc, is_canarying())) {
        pass_.unstop(*alloc);
        roster.leave_out(*alloc);
        ++without_room_;
        ++updates_.ignore;
        continue;
      }
      ++updates_.destructive_update;
      if (is_canarying()) ++updates_.canary;
    }
  }

  bool place(SlotIndex slot, const model::Allocation* previous, bool as_canary) {
    const Missing missing{&group_, model::alloc_name(job_.id, group_.name, 0), previous, false, {}};
    pass_.cluster().look_for_volumes(group_, missing.name);
    if (const auto choice = pass_.selector().select_on(group_, slot)) {
      pass_.place(*choice, missing);
    } else {
      std::optional<model::AllocMetric> why;
      if (!pass_.has_failed(group_)) why = pass_.selector().metrics();
      if (!pass_.place_on_full_node(pass_.selector(), missing, slot)) {
        pass_.fail(group_, why);
        return false;
      }
    }
    placed_.push_back({pass_.out().plan.placements.size() - 1, as_canary});
    if (as_canary) ++canaries_;
    if (is_deployed_ && !proven_.contains(pass_.cluster().node(slot).id)) ++in_flight_;
    return true;
  }

  /// The deployment waits for the nodes that can still get healthy. One without room counts only while the version
  /// has fitted nowhere: the progress deadline then fails it.
  void resize() {
    model::DeploymentState& state = part_.state;
    const auto in_place = static_cast<std::int32_t>(found_.in_place.size());
    const bool has_fitted = !proven_.empty() || in_flight_ + in_place > 0;
    state.desired_total = state.healthy_allocs + in_flight_ + in_place + waiting_ + (has_fitted ? 0 : without_room_);
    // A version that has been healthy nowhere does not succeed because the nodes that tried it fell silent.
    if (!found_.unreachable.empty()) state.desired_total = std::max(state.desired_total, 1);
    if (!part_.canarying()) return;
    const bool needs_none = canaries_ == 0 && found_.outdated.empty() && (!found_.current.empty() || !placed_.empty());
    state.desired_canaries = needs_none ? 0 : std::clamp(canaries_ + waiting_, 1, state.desired_canaries);
  }

  /// A version with a wrong constraint must not empty nodes before its canaries are promoted.
  void stop_misplaced() {
    if (is_held() || is_canarying()) {
      updates_.ignore += found_.misplaced.size();
      return;
    }
    for (const model::Allocation* alloc : found_.misplaced) pass_.stop({alloc, not_needed});
    updates_.stop += found_.misplaced.size();
  }

  Pass& pass_;
  const state::State& snapshot_;
  const model::Job& job_;
  const model::TaskGroup& group_;
  const SystemGroup& found_;
  Rollout& rollout_;
  model::DesiredUpdates& updates_;
  Rollout::Part part_;
  bool is_deployed_ = false;           // the group is part of a deployment that goes on or begins
  bool has_unhealthy_ = false;         // the deployment is about to fail
  std::set<std::string_view> proven_;  // nodes on which an allocation of the deployment has been healthy
  // Numbers of nodes.
  std::int32_t in_flight_ = 0;  // have an allocation of the deployment, and are not proven yet
  std::int32_t canaries_ = 0;
  std::int32_t waiting_ = 0;  // run an older version, and their turn has not come
  std::int32_t without_room_ = 0;
  std::vector<DeployedPlacement> placed_;
};

/// Whoever submits a job is told why a group can run nowhere. Nothing is queued for it.
void explain_no_node(Pass& pass, const model::TaskGroup& group) {
  pass.cluster().look_for_volumes(group, "");
  if (!pass.selector().select(group, {})) pass.out().eval.failed_tg_allocs[group.name] = pass.selector().metrics();
}

void keep_the_rest(Pass& pass, const model::TaskGroup& group, const SystemGroup& found) {
  for (const model::Allocation* alloc : found.in_place) {
    pass.selector().stop(*alloc);
    pass.keep({alloc, &group});
    ++pass.out().plan.annotations[group.name].in_place_update;
  }
  for (const model::Allocation* alloc : found.returned) {
    const auto& stops = pass.out().plan.stops;
    if (std::ranges::find(stops, alloc->id, &model::AllocStop::alloc_id) == stops.end()) pass.welcome_back(*alloc);
  }
}

}  // namespace

void plan_system(Pass& pass, const state::State& snapshot, const model::Evaluation& eval, const model::Job& job,
                 WallTime now, bool deployments) {
  Rollout rollout(snapshot, &job, eval, deployments);
  auto deployment = snapshot.latest_deployment(job.namespace_, job.id);
  if (deployment && (deployment->job_version != job.version || deployment->job_create_index != job.create_index))
    deployment = nullptr;
  const auto groups = survey_system_job(pass, snapshot, eval, job, now);
  const bool explains = eval.triggered_by == model::EvalTrigger::job_register && pass.cluster().size() > 0;
  std::vector<DeployedPlacement> deployed;
  for (const model::TaskGroup& group : job.task_groups) {
    pass.out().plan.annotations.try_emplace(group.name);
    const auto found = groups.find(group.name);
    if (found == groups.end()) continue;
    const auto placed = SystemGroupPass(pass, snapshot, job, group, found->second, rollout).run(deployment.get());
    deployed.insert(deployed.end(), placed.begin(), placed.end());
    const model::DesiredUpdates& updates = pass.out().plan.annotations[group.name];
    const bool is_excluded_everywhere = !found->second.vacancies.empty() && !pass.has_failed(group) &&
                                        updates.place + updates.destructive_update + updates.ignore == 0 &&
                                        found->second.in_place.empty();
    if (explains && (!found->second.has_feasible_node || is_excluded_everywhere) && !found->second.has_run())
      explain_no_node(pass, group);
  }
  pass.begin(rollout.finish());
  for (const auto& [index, is_canary] : deployed) {
    model::Allocation& alloc = pass.out().plan.placements[index];
    alloc.deployment_id = pass.out().eval.deployment_id;
    if (is_canary) alloc.deployment_status = model::AllocDeploymentStatus{.canary = true};
  }
  for (const auto& [name, found] : groups) keep_the_rest(pass, *job.find_group(name), found);
}

}  // namespace core::scheduler
