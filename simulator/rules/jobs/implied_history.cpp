#include "simulator/rules/jobs/implied_history.hpp"

#include <algorithm>

#include "core/model/one_off.hpp"
#include "simulator/rules/jobs/row_changes.hpp"

namespace simulator::promises {
namespace {

class Implications {
 public:
  Implications(const Change& change, const Past& past) : change_(change), past_(past) {}

  std::vector<ImpliedEntry> all() && {
    for (const auto& [before, after] : change_.jobs) of_job(before, after);
    for (const auto& [before, after] : change_.deployments)
      if (after != nullptr) of_deployment(before, *after);
    for (const auto& [before, after] : change_.allocs)
      if (after != nullptr) of_alloc(before, *after);
    for (const auto& [before, after] : change_.nodes)
      if (before != nullptr) of_node(*before, after);
    for (const auto& [before, after] : change_.variables) of_variable(before, after);
    if (change_.allocs.empty()) of_holds();
    return std::move(out_);
  }

 private:
  using Kind = model::HistoryKind;

  ImpliedEntry& add(Kind kind, const std::string& namespace_, const std::string& id, bool is_required = true) {
    return out_.emplace_back(ImpliedEntry{{kind}, namespace_, id, is_required});
  }
  ImpliedEntry& add(Kind kind, const model::Job& job, bool is_required = true) {
    ImpliedEntry& entry = add(kind, job.namespace_, job.id, is_required);
    entry.version = job.version;
    return entry;
  }

  void of_job(const Ref<model::Job>& before, const Ref<model::Job>& after) {
    if (after == nullptr) {
      // Garbage collection takes only dead jobs, and has no entry. Neither has the purge of a finished run.
      add(Kind::purged, *before, before->status != model::JobStatus::dead && before->parent_id.empty()).has_author =
          true;
      return;
    }
    if (before != nullptr && before->version == after->version) return;
    if (before == nullptr && !after->parent_id.empty()) return of_child(*after);
    // A waiting child that is cancelled with its parent has no entry.
    const bool may_be_cancelled =
        after->stop && !after->parent_id.empty() && before->status == model::JobStatus::pending;
    ImpliedEntry& entry = add(after->stop ? Kind::stopped : Kind::submitted, *after, !may_be_cancelled);
    if (excused("the version has waited", changes_wait_of(change_, after->namespace_, after->id)))
      entry.is_required = false;
    entry.time = after->submit_time;
    if (const model::ScalingEvent* const event = before != nullptr ? new_scaling_event(change_, *after) : nullptr) {
      entry.kinds = {Kind::scaled};
      entry.detail = event->task_group;
      entry.from = before->find_group(event->task_group)->count;
      entry.to = after->find_group(event->task_group)->count;
    } else if (!change_.deployments.empty()) {
      entry.kinds = {Kind::reverted};
      return;
    } else if (past_.last_asked("/v1/job/" + after->id + "/revert")) {
      entry.kinds.push_back(Kind::reverted);
    }
    entry.has_author = true;
  }

  void of_child(const model::Job& child) {
    if (child.id.starts_with(child.parent_id + "/dispatch-") && change_.after.keeps_full_history()) {
      ImpliedEntry& entry = add(Kind::dispatched, child.namespace_, child.parent_id);
      entry.detail = child.id;
      entry.time = child.submit_time;
      entry.has_author = true;
    }
    // A scheduled launch is recorded for a whole second, and a forced one for the time of its request.
    if (const auto launch = change_.after.periodic_launch(child.namespace_, child.parent_id);
        launch != nullptr && launch->modify_index == change_.after.index() &&
        launch->launch.unix_ns == child.submit_time)
      add(Kind::launched, child.namespace_, child.parent_id, child.submit_time % 1'000'000 != 0).has_author = true;
  }

  void of_deployment(const Ref<model::Deployment>& before, const model::Deployment& after) {
    using enum model::DeploymentStatus;
    const auto note = [&](Kind kind, std::optional<bool> has_author, bool is_required = true) {
      out_.push_back({{kind},
                      after.namespace_,
                      after.job_id,
                      is_required && before != nullptr,
                      after.job_version,
                      has_author,
                      after.modify_time});
    };
    if (before == nullptr || before->status != after.status) {
      if (after.status == successful) note(Kind::deployed, false);
      if (after.status == failed) note(Kind::deployment_failed, std::nullopt);
      if (after.status == paused) note(Kind::paused, true);
      if (after.status == running && before != nullptr && before->status == paused) note(Kind::resumed, true);
    }
    if (before == nullptr ||
        std::ranges::none_of(after.task_groups, [](const auto& one) { return one.second.promoted; }))
      return;
    const bool is_promoted_now = std::ranges::any_of(before->task_groups, [&](const auto& one) {
      return !one.second.promoted && after.task_groups.at(one.first).promoted;
    });
    const bool is_asked = past_.last_asked("/v1/deployment/promote/" + after.id).has_value();
    note(Kind::promoted, is_asked ? std::nullopt : std::optional(false), is_promoted_now);
  }

  void count(Kind kind, const model::Job& job, bool is_required, bool is_certain) {
    if (!job.parent_id.empty()) return;
    const auto is_same = [&](const ImpliedEntry& one) {
      return one.kinds[0] == kind && one.subject_id == job.id && one.namespace_ == job.namespace_;
    };
    if (std::ranges::none_of(out_, is_same)) add(kind, job.namespace_, job.id, false).to = 0;
    ImpliedEntry& entry = *std::ranges::find_if(out_, is_same);
    entry.has_author = false;
    entry.is_required = entry.is_required || is_required;
    entry.to = is_certain && entry.to ? std::optional(*entry.to + 1) : std::nullopt;
  }

  bool adds_eval(model::EvalTrigger trigger) const {
    return std::ranges::any_of(change_.evals, [&](const Edit<model::Evaluation>& eval) {
      return eval.before == nullptr && eval.after->triggered_by == trigger;
    });
  }

  void of_alloc(const Alloc& before, const model::Allocation& after) {
    if (before == nullptr) {
      const auto& tracker = after.reschedule_tracker;
      if (tracker && !tracker->events.empty() && tracker->events.back().prev_alloc_id == after.previous_allocation)
        count(Kind::rescheduled, *after.job, true, true);
      return;
    }
    if (after.alloc_modify_index != change_.after.index()) return;
    if (after.desired_status == model::DesiredStatus::evict) {
      const bool is_new = before->desired_status != model::DesiredStatus::evict;
      count(Kind::preempted, *after.job, is_new && adds_eval(model::EvalTrigger::preemption), is_new);
    }
    if (!is_migrating(after) && !after.desired_transition.cut_off) return;
    const bool is_by_request = change_.allocs.size() == 1 && !writes_to(change_, core::state::Table::rebalances) &&
                               adds_eval(model::EvalTrigger::alloc_stop) && !is_migrating(*before) &&
                               past_.last_asked("/v1/allocation/" + after.id + "/stop");
    const auto is_impaired = [&](const State& state) {
      const auto node = state.node(after.node_id);
      return node != nullptr && !node->impairment.empty();
    };
    const bool is_required =
        is_by_request && !excused("the leader moves allocations off an impaired node", change_.was_right(is_impaired));
    add(Kind::alloc_stopped, *after.job, is_required).detail = after.id;
  }

  void of_node(const model::Node& before, const Ref<model::Node>& after) {
    using enum model::NodeStatus;
    const auto note = [&](Kind kind, std::optional<bool> has_author, bool is_required = true) {
      ImpliedEntry& entry = add(kind, "", before.id, is_required);
      entry.has_author = has_author;
      entry.detail = after != nullptr ? after->name : before.name;
    };
    if (after == nullptr) return note(Kind::node_purged, std::nullopt, before.status != down);
    if (after->status != before.status) {
      if (after->status == down) note(Kind::node_down, false);
      if (after->status == disconnected) note(Kind::node_disconnected, false);
      if (after->status == ready && after->last_missed_heartbeat_index != 0) note(Kind::node_ready, false);
    }
    if (after->drain_strategy) {
      note(Kind::drain_started, std::nullopt, !difference_among(before, *after, {"drain_strategy"}).empty());
    } else if (before.drain_strategy) {
      const bool is_complete = after->last_drain && after->last_drain->status == model::DrainStatus::complete;
      note(is_complete ? Kind::drain_completed : Kind::drain_cancelled,
           is_complete ? std::optional(false) : std::nullopt);
    } else if (after->scheduling_eligibility != before.scheduling_eligibility) {
      const bool is_eligible = after->scheduling_eligibility == model::Eligibility::eligible;
      note(is_eligible ? Kind::node_eligible : Kind::node_ineligible, std::nullopt);
    }
  }

  // The servers' own variables have no entry.
  void of_variable(const Ref<model::Variable>& before, const Ref<model::Variable>& after) {
    const model::Variable& variable = after != nullptr ? *after : *before;
    const bool has_new_items = after == nullptr || after->data.data != (before != nullptr ? before->data.data : "");
    if (!has_new_items) return;
    const bool is_required = past_.last_asked("/v1/var/" + variable.path) &&
                             !change_.was_right([](const State& state) { return !state.keeps_full_history(); });
    ImpliedEntry& entry = add(after != nullptr ? Kind::variable_written : Kind::variable_deleted, variable.namespace_,
                              variable.path, is_required);
    if (excused("the leader deletes the ingress's records",
                after == nullptr && variable.namespace_ == "nomad-ingress" && variable.path.contains('/')))
      entry.is_required = false;
    entry.has_author = true;
    entry.from = before != nullptr ? static_cast<std::int64_t>(before->modify_index) : 0;
  }

  void of_holds() {
    for (const auto& [before, after] : known_edits_of<core::state::JobSummaries>(change_))
      if (before != nullptr && after != nullptr && before->held != after->held)
        add(after->held ? Kind::held : Kind::released, *change_.after.job(after->namespace_, after->job_id));
  }

  const Change& change_;
  const Past& past_;
  std::vector<ImpliedEntry> out_;
};

}  // namespace

std::vector<ImpliedEntry> implied_entries(const Change& change, const Past& past) {
  return Implications(change, past).all();
}

}  // namespace simulator::promises
