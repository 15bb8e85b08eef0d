#include "core/state/gates.hpp"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "core/model/one_off.hpp"
#include "core/state/apply.hpp"
#include "core/state/spec.hpp"

namespace core::state {
namespace {

template <class Of>
Ref<typename Of::Value> hot_row(const Tables& tables, std::string_view key) {
  const auto* const row = tables.rows<Of>().find(key);
  return row != nullptr ? row->value : nullptr;
}

// A dead parent may be cold, and the result must not depend on that.
std::int32_t inherited_limit(const Tables& tables, const model::Job& job) {
  const auto parent = job.parent_id.empty() ? nullptr : hot_row<Jobs>(tables, job_key(job.namespace_, job.parent_id));
  if (parent != nullptr && parent->status != model::JobStatus::dead) return max_concurrent_of(*parent);
  return job.dispatched && job.parameterized_job ? job.parameterized_job->max_concurrent : 0;
}

// Gives a waiting update the new count of each scaled group whose count it does not change itself.
model::JobGate with_counts(model::JobGate gate, const model::Job& before, const model::Job& scaled) {
  auto update = std::make_shared<model::Job>(*gate.update);
  for (model::TaskGroup& group : update->task_groups) {
    const model::TaskGroup* const from = before.find_group(group.name);
    const model::TaskGroup* const to = scaled.find_group(group.name);
    if (from != nullptr && to != nullptr && group.count == from->count) group.count = to->count;
  }
  gate.update = std::move(update);
  return gate;
}

}  // namespace

bool is_gated(const State& state, const model::Job& job) {
  const auto gate = gate_of(state, job);
  return gate != nullptr && gate->blocks();
}

bool is_gated(const State& state, const model::Evaluation& eval) {
  const auto gate = state.row<JobGates>(job_key(eval.namespace_, eval.job_id));
  return gate != nullptr && gate->waits() && gate->eval_id == eval.id;
}

Ref<model::Job> waiting_version(const State& state, const model::JobGate& gate) {
  return gate.update != nullptr ? gate.update : state.job(gate.namespace_, gate.job_id);
}

Ref<model::Job> newest_version(const State& state, const Ref<model::Job>& job) {
  const auto gate = job != nullptr ? gate_of(state, *job) : nullptr;
  return has_waiting_update(gate.get()) && gate->update->is_unapplied_update() ? gate->update : job;
}

std::uint64_t checked_index(const model::Job& job, const model::JobGate* gate) {
  const bool is_stored = has_waiting_update(gate) && gate->update->is_unapplied_update();
  return std::max(job.job_modify_index, is_stored ? gate->update->job_modify_index : 0);
}

bool was_admitted(const State& state, const model::Job& version) {
  if (version.admission != nullptr) return !version.admission->unmet;
  if (!version.dependencies || version.stable) return true;
  // Below level 6 nothing was noted, and a running service could return to any version.
  const auto current = state.job(version.namespace_, version.id);
  bool has_run = current != nullptr && !current->runs_to_completion() && !current->stop && !is_gated(state, *current);
  state.allocs_of_job(version.namespace_, version.id, [&](const Ref<model::Allocation>& alloc) {
    has_run = has_run || (alloc->job != nullptr && alloc->job->job_modify_index == version.job_modify_index);
    return !has_run;
  });
  return has_run;
}

std::int32_t max_concurrent_of(const model::Job& parent) {
  if (parent.is_parameterized()) return parent.parameterized_job->max_concurrent;
  return parent.periodic ? parent.periodic->max_concurrent : 0;
}

std::optional<std::string> queue_tenant(const model::NodePool* pool, const model::Job& job) {
  if (pool == nullptr || !pool->batch_queue_config || !job.is_batch()) return std::nullopt;
  if (!job.parent_id.empty() && job.id.starts_with(job.parent_id + "/periodic-")) return std::nullopt;
  const auto& dynamic = pool->batch_queue_config->dynamic_priority;
  if (!dynamic || !dynamic->tenant_fairshare) return "";
  if (dynamic->tenant_fairshare->tenant_type != "metadata") return job.namespace_;
  const auto named = job.meta.find(dynamic->tenant_fairshare->metadata_key);
  return named != job.meta.end() ? std::optional(named->second) : std::nullopt;
}

// Dead jobs wait for nothing, so they are no part of a cycle.
Apply::Error Apply::check_has_no_cycle(const model::Job& job) const {
  if (!job.dependencies || job.stop) return {};
  std::map<std::string, std::string> awaited_by;
  for (std::vector<const model::Job*> open{&job}; !open.empty();) {
    const model::Job& from = *open.back();
    open.pop_back();
    if (!from.dependencies) continue;
    for (const model::JobDependency& dependency : from.dependencies->jobs) {
      if (!awaited_by.emplace(dependency.name, from.id).second || dependency.name == job.id) continue;
      const std::string key = job_key(job.namespace_, dependency.name);
      const auto gate = gate_of(key);
      const auto next = hot_row<Jobs>(tables_, key);
      if (gate != nullptr && gate->waits() && gate->update != nullptr)
        open.push_back(gate->update.get());
      else if (next != nullptr && !next->stop && next->status != model::JobStatus::dead)
        open.push_back(next.get());
    }
  }
  if (!awaited_by.contains(job.id)) return {};
  std::string path = job.id;
  for (std::string at = awaited_by.at(job.id); at != job.id; at = awaited_by.at(at)) path.insert(0, at + " -> ");
  return fmt::format("the dependencies form a cycle: {} -> {}", job.id, path);
}

bool Apply::pass_to_gate(const RegisterJob& command, const Ref<model::Job>& before) {
  const model::Job& job = command.job;
  const std::string key = Jobs::key(job);
  const auto gate = gate_of(key);
  if (command.scaling && gate != nullptr && before != nullptr) {
    if (gate->update != nullptr) put_row<JobGates>(with_counts(*gate, *before, job));
    return true;
  }
  const bool may_wait = !job.stop && command.eval;  // parents and dry runs have no evaluation
  const bool returns =
      command.reverts_to && job.admission && !job.admission->unmet && waits_for_dependencies(gate.get());
  const auto waiting = gate != nullptr && gate->update != nullptr ? gate->update : before;
  if (may_wait && !returns && gate != nullptr && gate->waits() && waiting != nullptr && !spec_changed(*waiting, job)) {
    // The same version keeps its place and its deadline, with the new evaluation.
    auto kept = std::make_shared<model::JobGate>(*gate);
    kept->eval_id = command.eval->id;
    kept->modify_index = index_;
    drop_gate(key);
    tables_.put<JobGates>(std::move(kept));
    // Whoever follows the earlier evaluation can go on with this one.
    if (const auto earlier = job.admission ? hot_row<Evals>(tables_, gate->eval_id) : nullptr) {
      model::Evaluation linked = *earlier;
      linked.next_eval = command.eval->id;
      store_eval(std::move(linked));
    }
    return gate->update == nullptr;
  }
  if (has_waiting_update(gate.get())) record_wait(*gate, model::HistoryKind::discarded);
  if (!may_wait) {
    drop_gate(key);
    return true;
  }
  const bool skips_dependencies = command.skips_dependencies || command.scaling || !job.dependencies;
  const bool is_idle = before == nullptr || before->stop || before->status == model::JobStatus::dead ||
                       (job.runs_to_completion() && tables_.job_use(key).live_allocs == 0);
  const auto is_new = [&] { return before == nullptr || spec_changed(*before, job); };
  if ((gate != nullptr && gate->blocks()) || (is_idle && is_new())) {
    drop_gate(key);
    begin_wait(job, command.eval->id, skips_dependencies);
    return true;
  }
  const bool waits = !skips_dependencies && is_new();
  if (waits || (gate != nullptr && gate->update != nullptr)) drop_gate(key);
  if (waits)
    put_row<JobGates>(
        {.namespace_ = job.namespace_,
         .job_id = job.id,
         .eval_id = command.eval->id,
         .since = time_,
         .stage_since = time_,
         .description = {},
         .update = job.admission ? store_update(job, command.source) : std::make_shared<const model::Job>(job),
         .source = command.source});
  return !waits;
}

void Apply::begin_wait(const model::Job& job, const std::string& eval_id, bool skips_dependencies) {
  if (model::is_one_off(job)) return;
  model::JobGate gate;
  gate.max_concurrent = inherited_limit(tables_, job);
  if (job.dependencies && !skips_dependencies)
    gate.stage = model::GateStage::dependency;
  else if (gate.max_concurrent > 0)
    gate.stage = model::GateStage::limit;
  else if (queue_tenant(hot_row<NodePools>(tables_, job.node_pool).get(), job))
    gate.stage = model::GateStage::queue;
  else
    return;
  if (model::JobSummary* const summary = summary_of(Jobs::key(job)))
    for (auto& [name, group] : summary->summary) group.queued = 0;
  gate.namespace_ = job.namespace_;
  gate.job_id = job.id;
  gate.eval_id = eval_id;
  gate.since = gate.stage_since = time_;
  put_row<JobGates>(std::move(gate));
}

void Apply::drop_gate(const std::string& key) {
  const auto gate = gate_of(key);
  if (gate == nullptr) return;
  erase_row<JobGates>(key);
  const auto eval = gate->waits() ? hot_row<Evals>(tables_, gate->eval_id) : nullptr;
  if (eval == nullptr || eval->terminal()) return;
  model::Evaluation canceled = *eval;
  canceled.status = model::EvalStatus::canceled;
  canceled.status_description = "canceled because the job was stopped or submitted again";
  store_eval(std::move(canceled));
}

Ref<model::JobGate> Apply::gate_of(const std::string& key) const { return hot_row<JobGates>(tables_, key); }

void Apply::change_gate(const model::JobGate& before, const GateChange& change, std::vector<model::Evaluation>& evals) {
  using enum model::HistoryKind;
  const std::string key = JobGates::key(before);
  model::JobGate gate = before;
  if (change.stores_update) {
    if (!has_waiting_update(&before) || before.update->is_unapplied_update()) return;
    gate.update = store_update(*before.update, before.source);
    return put_row<JobGates>(std::move(gate));
  }
  if (change.stage == model::GateStage::open) {
    erase_row<JobGates>(key);
  } else {
    gate.stage = change.stage;
    gate.stage_since = time_;
    gate.description = change.description;
    gate.skipped = change.skipped;
    put_row<JobGates>(std::move(gate));
  }
  const auto job = hot_row<Jobs>(tables_, key);
  // Scaling may have made a newer version of a job that waits.
  if (job != nullptr && job->admission != nullptr && before.update == nullptr)
    for (model::Evaluation& eval : evals) eval.job_modify_index = job->job_modify_index;
  if (!waits_for_dependencies(&before) || job == nullptr) return;
  if (change.stage == model::GateStage::failed)
    return record_wait(before, change.skipped ? not_needed : dependencies_failed, change.description);
  if (before.update == nullptr) {
    if (job->admission != nullptr || !change.met_by.empty()) note_as_met(key, job->version, change);
  } else if (change.stage != model::GateStage::open) {
    return;
  } else if (before.update->is_unapplied_update()) {
    apply_update(before, change, evals);
  } else {
    register_job(*before.update, evals);
    keep_source(*before.update, before.source);
  }
  record_wait(before, dependencies_met);
}

// The child gets a new gate at the end of its parent's line, where `eval` waits with it. The caller stores `eval`.
void Apply::wait_for_slot(const model::Evaluation& eval) {
  const std::string key = job_key(eval.namespace_, eval.job_id);
  const auto job = hot_row<Jobs>(tables_, key);
  const auto before = gate_of(key);
  if (job == nullptr || job->parent_id.empty() || job->stop || tables_.job_use(key).live_allocs > 0 ||
      (before != nullptr && before->stage != model::GateStage::placing))
    return;
  drop_gate(key);
  std::vector<model::Evaluation> blocked;
  for_each_prefixed(tables_.evals_by_job(), pair_key(key, ""), [&](const Ref<model::Evaluation>& one) {
    if (one->status == model::EvalStatus::blocked) blocked.push_back(*one);
    return true;
  });
  for (model::Evaluation& one : blocked) {
    one.status = model::EvalStatus::canceled;
    one.status_description = "canceled because the job waits for a slot again";
    store_eval(std::move(one));
  }
  if (model::JobSummary* const summary = summary_of(key))
    for (auto& [name, group] : summary->summary) group.queued = 0;
  put_row<JobGates>({.namespace_ = job->namespace_,
                     .job_id = job->id,
                     .stage = model::GateStage::limit,
                     .eval_id = eval.id,
                     .since = time_,
                     .stage_since = time_,
                     .max_concurrent = std::max(inherited_limit(tables_, *job), 1),
                     .description = {},
                     .update = nullptr,
                     .source = nullptr});
}

Apply::Error Apply::on(const ChangeGates& command) {
  for (const GateChange& change : command.changes)
    if (change.eval)
      if (auto error = check_evals({*change.eval}); !error.empty()) return error;
  for (const GateChange& change : command.changes) {
    const std::string key = job_key(change.namespace_, change.job_id);
    const auto before = gate_of(key);
    if ((before != nullptr ? before->modify_index : 0) != change.gate_index) continue;
    std::vector<model::Evaluation> evals;
    if (change.eval) evals.push_back(*change.eval);
    if (change.returns_slot) {
      const JobUse use = tables_.job_use(key);
      if (evals.empty() || use.live_allocs > 0 || use.blocked_evals == 0) continue;  // it has been placed since
      wait_for_slot(evals.front());
    } else if (before != nullptr) {
      change_gate(*before, change, evals);
    } else {
      continue;
    }
    put_evals(evals);
    unsettled_jobs_[key];
  }
  return {};
}

}  // namespace core::state
