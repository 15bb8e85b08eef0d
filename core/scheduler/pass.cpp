#include "core/scheduler/pass.hpp"

#include <algorithm>

#include "core/base/check.hpp"
#include "core/describe/text.hpp"
#include "core/scheduler/pool_settings.hpp"
#include "core/scheduler/reschedule.hpp"

namespace core::scheduler {
namespace {

bool preempts(const model::PreemptionConfig& config, const model::Job& job) {
  if (job.is_system()) return config.system_scheduler_enabled;
  if (job.is_sysbatch()) return config.sysbatch_scheduler_enabled;
  if (job.is_batch()) return config.batch_scheduler_enabled;
  return config.service_scheduler_enabled;
}

bool has_run_a_task(const model::Allocation& alloc) {
  return std::ranges::any_of(alloc.task_states, [](const auto& task) { return task.second.started_at.is_set(); });
}

}  // namespace

Scheduled nothing_yet(const state::State& snapshot, const model::Evaluation& eval) {
  Scheduled out;
  out.plan.eval_id = eval.id;
  out.plan.priority = eval.priority;
  out.plan.snapshot_index = snapshot.index();
  out.eval = eval;
  out.eval.status = model::EvalStatus::complete;
  out.eval.status_description.clear();
  out.eval.failed_tg_allocs.clear();
  out.eval.queued_allocations.clear();
  // The summary keeps the last number it was told, also for a job that is stopped or a group that is removed.
  if (const auto summary = snapshot.job_summary(eval.namespace_, eval.job_id))
    for (const auto& [group, counts] : summary->summary)
      if (counts.queued > 0) out.eval.queued_allocations[group] = 0;
  out.eval.class_eligibility.clear();
  out.eval.escaped_computed_class = false;
  out.eval.snapshot_index = snapshot.index();
  return out;
}

Pass::Pass(const state::State& snapshot, const NodeView& nodes, const model::Evaluation& eval, const model::Job& job,
           Rng& rng, WallTime now, const Config& config)
    : snapshot_(snapshot),
      nodes_(nodes),
      eval_(eval),
      job_(job),
      rng_(rng),
      now_(now),
      cluster_(std::in_place, snapshot, nodes, eval.namespace_, eval.job_id, job),
      selector_(std::in_place, *cluster_, job, config.algorithm, config.node_limit, rng),
      algorithm_(config.algorithm),
      node_limit_(config.node_limit),
      memory_oversubscription_(config.memory_oversubscription),
      preempts_(preempts(config.preemption, job)),
      out_(nothing_yet(snapshot, eval)) {
  out_.plan.all_at_once = job.all_at_once;
  for (const model::TaskGroup& group : job.task_groups) out_.eval.queued_allocations[group.name] = 0;
}

void Pass::begin(Rollout::Result rollout) {
  if (rollout.begun != nullptr && rollout.begun->id.empty()) rollout.begun->id = rng_.uuid();
  deployment_ = rollout.begun != nullptr ? rollout.begun : rollout.current;
  out_.eval.deployment_id = deployment_ != nullptr ? deployment_->id : "";
  out_.plan.deployment = std::move(rollout.begun);
  out_.plan.deployment_changes = std::move(rollout.changes);
}

std::string Pass::deployment_id_of(const model::TaskGroup& group) const {
  return deployment_ != nullptr && deployment_->task_groups.contains(group.name) ? deployment_->id : "";
}

void Pass::stop(const Stop& stop) {
  selector_->stop(*stop.alloc);
  out_.plan.stops.push_back(
      {stop.alloc->id, stop.alloc->node_id, std::string(stop.description), stop.client_status, ""});
}

void Pass::unstop(const model::Allocation& alloc) {
  check(!out_.plan.stops.empty() && out_.plan.stops.back().alloc_id == alloc.id,
        "only the most recent stop can be undone");
  out_.plan.stops.pop_back();
  selector_->restore(alloc);
}

void Pass::switch_to(const model::Job& older) {
  switched_ = true;
  selector_.reset();
  cluster_.emplace(snapshot_, nodes_, eval_.namespace_, eval_.job_id, older);
  for (const model::AllocStop& stop : out_.plan.stops) cluster_->stop(*snapshot_.alloc(stop.alloc_id));
  for (const model::Allocation& alloc : out_.plan.placements) {
    if (alloc.create_index != 0) continue;  // the snapshot has it
    const model::TaskGroup& group = *(alloc.job != nullptr ? *alloc.job : job_).find_group(alloc.task_group);
    if (const SlotIndex slot = cluster_->find(alloc.node_id); slot != no_slot)
      cluster_->place(slot, alloc.id, group.name, alloc.allocated_resources);
    else
      cluster_->place_elsewhere(*snapshot_.node(alloc.node_id), alloc.id, group.name);
    cluster_->volumes().place(alloc.node_id, group, alloc.name);
  }
  Algorithm algorithm = algorithm_;
  if (older.node_pool != job_.node_pool)
    algorithm = settings_of_pool(snapshot_, older.node_pool).scheduler_algorithm == "spread" ? Algorithm::spread
                                                                                             : Algorithm::binpack;
  selector_.emplace(*cluster_, older, algorithm, node_limit_, rng_);
}

void Pass::place(Selector& selector, const Choice& choice, const Missing& missing) {
  const model::Node& node = cluster_->node(choice.slot);
  model::Allocation& alloc = out_.plan.placements.emplace_back();
  alloc.id = rng_.uuid();
  alloc.namespace_ = eval_.namespace_;
  alloc.eval_id = eval_.id;
  alloc.name = missing.name;
  alloc.node_id = node.id;
  alloc.node_name = node.name;
  alloc.job_id = job_.id;
  alloc.task_group = missing.group->name;
  alloc.allocated_resources = choice.resources;
  const bool is_in_other_pool = missing.older != nullptr && missing.older->node_pool != job_.node_pool;
  const bool oversubscribes =
      is_in_other_pool ? settings_of_pool(snapshot_, missing.older->node_pool).memory_oversubscription_enabled
                       : memory_oversubscription_;
  if (!oversubscribes)
    for (auto& [name, task] : alloc.allocated_resources.tasks) task.memory.memory_max_mb = 0;
  alloc.metrics = model::CompactPointer(selector.metrics());
  alloc.job = missing.older;
  if (missing.older == nullptr) alloc.deployment_id = deployment_id_of(*missing.group);
  if (missing.canary && !alloc.deployment_id.empty())
    alloc.deployment_status = model::AllocDeploymentStatus{.canary = true};
  alloc.create_time = now_.unix_ns;
  alloc.modify_time = now_.unix_ns;
  if (missing.previous != nullptr) {
    alloc.previous_allocation = missing.previous->id;
    if (missing.rescheduled) alloc.reschedule_tracker = next_tracker(*missing.previous, now_);
  } else if (job_.is_service() && !missing.canary) {
    // One that was preempted or stopped earlier may still run, and this one must wait for it all the same.
    alloc.previous_allocation = cluster_->stopping_named(alloc.name);
  }
  alloc.data_warnings = data_warnings(alloc, node, missing);
  selector.place(choice, alloc.id, *missing.group);
  cluster_->volumes().place(alloc.node_id, *missing.group, alloc.name);
}

std::vector<std::string> Pass::data_warnings(const model::Allocation& alloc, const model::Node& node,
                                             const Missing& missing) {
  std::vector<std::string> out = cluster_->volumes().sticky().warnings(node, missing.previous);
  // The warnings of an allocation that never started apply to its replacement.
  if (out.empty() && missing.previous != nullptr && !has_run_a_task(*missing.previous))
    return missing.previous->data_warnings;
  // With a previous allocation, only the client knows whether the disk is inherited.
  if (!has_sticky_disk(*missing.group) || !alloc.previous_allocation.empty() || !job_.is_service()) return out;
  if (!started_names_) {
    started_names_.emplace();
    snapshot_.allocs_of_job(job_.namespace_, job_.id, [&](const state::Ref<model::Allocation>& other) {
      if (has_run_a_task(*other)) started_names_->insert(other->name);
      return true;
    });
  }
  // The canary for an instance above the count has another name.
  if (missing.canary ? !started_names_->empty() : started_names_->contains(alloc.name))
    out.emplace_back(
        missing.canary
            ? "Sticky ephemeral disk starts empty: a canary does not inherit data"
            : "Sticky ephemeral disk starts empty: the instance's last allocation ended without a replacement");
  return out;
}

bool Pass::place_on_full_node(Selector& selector, const Missing& missing, SlotIndex only) {
  if (!preempts_) return false;
  Preemption& preemption = preemption_ ? *preemption_ : preemption_.emplace(snapshot_, *cluster_, job_);
  preemption.switch_to(missing.older != nullptr ? *missing.older : job_);
  SlotIndex slot = only;
  Preemption::Victims victims;
  if (only != no_slot) {
    auto there = preemption.make_room(selector, *missing.group, only);
    if (!there) return false;
    victims = std::move(*there);
  } else {
    auto somewhere = preemption.make_room_anywhere(selector, *missing.group);
    if (!somewhere) return false;
    std::tie(slot, victims) = std::move(*somewhere);
  }
  const auto choice = selector.select_on(*missing.group, slot);
  check(choice.has_value(), "the allocation fits after preemption");
  place(selector, *choice, missing);
  model::Allocation& placed = out_.plan.placements.back();
  for (const auto& victim : victims) {
    placed.preempted_allocations.push_back(victim->id);
    out_.plan.stops.push_back({victim->id, victim->node_id, "", model::ClientStatus::pending, ""});
  }
  out_.plan.annotations[missing.group->name].preemptions += victims.size();
  return true;
}

void Pass::keep(const InPlace& in_place) {
  model::Allocation& alloc = out_.plan.placements.emplace_back(*in_place.alloc);
  alloc.job = nullptr;  // the plan's
  alloc.eval_id = eval_.id;
  // Its health counts anew for the version that it is of now.
  if (std::string id = deployment_id_of(*in_place.group); !id.empty() && alloc.deployment_id != id) {
    alloc.deployment_id = std::move(id);
    alloc.deployment_status.reset();
  }
  if (const SlotIndex slot = cluster_->find(alloc.node_id); slot != no_slot)
    selector_->place({slot, alloc.allocated_resources}, alloc.id, *in_place.group);
  cluster_->volumes().place(alloc.node_id, *in_place.group, alloc.name);
}

void Pass::lose_sight_of(const model::Allocation& alloc) {
  if (alloc.client_status == model::ClientStatus::unknown) return;
  out_.plan.placements.emplace_back(alloc).client_status = model::ClientStatus::unknown;
}

bool Pass::is_disconnected(const model::Allocation& alloc) const {
  const auto node = snapshot_.node(alloc.node_id);
  return node != nullptr && node->status == model::NodeStatus::disconnected;
}

void Pass::welcome_back(const model::Allocation& alloc) {
  const auto planned = std::ranges::find(out_.plan.placements, alloc.id, &model::Allocation::id);
  model::Allocation& back = planned != out_.plan.placements.end() ? *planned : out_.plan.placements.emplace_back(alloc);
  back.followup_eval_id.clear();
  back.alloc_states.push_back({"client_status", std::string(describe::text_of(alloc.client_status)), now_});
}

void Pass::fail(const model::TaskGroup& group, const std::optional<model::AllocMetric>& why) {
  ++out_.eval.queued_allocations[group.name];
  const auto [metric, is_first] = out_.eval.failed_tg_allocs.try_emplace(group.name);
  if (is_first)
    metric->second = why.value_or(model::AllocMetric{});
  else
    ++metric->second.coalesced_failures;
}

Scheduled Pass::finish() {
  // A system job's group that fits no node is reported as failed, and waits for nothing.
  if (std::ranges::all_of(out_.eval.queued_allocations, [](const auto& group) { return group.second == 0; }))
    return std::move(out_);
  const bool is_blocked = eval_.status == model::EvalStatus::blocked;
  model::Evaluation waiting = is_blocked ? out_.eval : blocked_eval(out_.eval, rng_.uuid(), false);
  waiting.status = model::EvalStatus::blocked;
  waiting.snapshot_index = snapshot_.index();
  // The verdicts of one version say nothing about another.
  waiting.escaped_computed_class = switched_ || selector_->feasibility().escaped();
  if (!waiting.escaped_computed_class) waiting.class_eligibility = selector_->feasibility().class_eligibility();
  if (is_blocked) {
    // The same evaluation waits on: a new one would say nothing else.
    waiting.status_description = eval_.status_description;
    out_.eval = std::move(waiting);
    return std::move(out_);
  }
  out_.eval.blocked_eval = waiting.id;
  out_.blocked = std::move(waiting);
  return std::move(out_);
}

}  // namespace core::scheduler
