// Evaluations (server-internals §11).
#include <set>
#include <utility>

#include <fmt/format.h>

#include "core/state/apply.hpp"
#include "core/state/watch.hpp"

namespace core::state {

Apply::Error Apply::on(const UpdateEvals& command) {
  if (auto error = check_evals(command.evals); !error.empty()) return error;
  put_evals(command.evals);
  return {};
}

Apply::Error Apply::on(const DeleteEvals& command) {
  const auto has_changed = [&](const auto& row) {
    return command.chosen_at_index != 0 && row.modify_index > command.chosen_at_index;
  };
  // A job that has been evaluated again needs its allocations, or it would do their work once more.
  std::set<std::string> revived;
  for (const auto& [namespace_, job_id] : command.jobs)
    if (const auto* row = tables_.rows<Jobs>().find(job_key(namespace_, job_id)); row && has_changed(*row->value))
      revived.insert(job_key(namespace_, job_id));
  const auto is_revived = [&](const auto& row) {
    return !revived.empty() && revived.contains(job_key(row.namespace_, row.job_id));
  };
  for (const auto& id : command.eval_ids) {
    const auto* row = tables_.rows<Evals>().find(id);
    if (row == nullptr || is_revived(*row->value)) continue;
    const Ref<model::Evaluation> eval = row->value;
    // It was cancelled while it ran, and its result has blocked it again.
    if (keeps_later_writes_ && has_changed(*eval) && !eval->terminal()) continue;
    tables_.erase<Evals>(id);
    touch_table(Table::evals);
    touch(watch::eval(id));
    touch(watch::job_evals(eval->namespace_, eval->job_id));
    unsettled_jobs_[job_key(eval->namespace_, eval->job_id)].eval_deleted = true;
  }
  for (const auto& id : command.alloc_ids)
    if (const auto* row = tables_.allocs().find(id); row && !has_changed(*row->value) && !is_revived(*row->value))
      erase_alloc(Ref<model::Allocation>(row->value));
  for (const auto& id : command.deployment_ids) {
    if (!tables_.rows<Deployments>().contains(id)) continue;
    tables_.erase<Deployments>(id);
    touch_table(Table::deployments);
    touch(watch::deployment(id));
  }
  for (const auto& [namespace_, job_id] : command.jobs) {
    const std::string key = job_key(namespace_, job_id);
    const auto* row = tables_.rows<Jobs>().find(key);
    const JobUse use = tables_.job_use(key);
    if (row != nullptr && row->value->status == model::JobStatus::dead && use.allocs == 0 && use.evals == 0 &&
        !revived.contains(key))
      purge_job(model::Job(*row->value), command.keeps_claims);
  }
  for (const auto& id : command.node_ids) {
    const auto* row = tables_.rows<Nodes>().find(id);
    if (row == nullptr || row->value->status != model::NodeStatus::down) continue;
    settle_host_volumes(*row->value, true);
    tables_.erase<Nodes>(id);
    touch_table(Table::nodes);
    touch(watch::node(id));
  }
  return {};
}

void Apply::put_evals(const std::vector<model::Evaluation>& evals) {
  for (const auto& eval : evals) put_eval(eval);
}

void Apply::put_eval(model::Evaluation eval) {
  const auto* row = tables_.rows<Evals>().find(eval.id);
  if (row != nullptr) {
    eval.create_index = row->value->create_index;
    eval.create_time = row->value->create_time;
  } else {
    eval.create_index = index_;
    if (eval.create_time == 0) eval.create_time = unix_ns();
    if (const auto gate = tables_.rows<JobGates>().empty() ? nullptr : gate_of(job_key(eval.namespace_, eval.job_id));
        gate != nullptr && gate->waits() && gate->eval_id == eval.id)
      eval.status_description = "waiting for dependencies, a free slot or its turn in the queue";
  }
  count_queued(eval);
  const bool placed_all = eval.status == model::EvalStatus::complete && eval.failed_tg_allocs.empty();
  if (placed_all) cancel_blocked_evals(eval);
  store_eval(std::move(eval));
}

void Apply::store_eval(model::Evaluation eval) {
  eval.modify_index = index_;
  eval.modify_time = unix_ns();
  // One that changes its job leaves the old one's lists too.
  if (const auto* row = tables_.rows<Evals>().find(eval.id)) {
    touch(watch::job_evals(row->value->namespace_, row->value->job_id));
    unsettled_jobs_[job_key(row->value->namespace_, row->value->job_id)];
  }
  touch(watch::eval(eval.id));
  touch(watch::job_evals(eval.namespace_, eval.job_id));
  unsettled_jobs_[job_key(eval.namespace_, eval.job_id)];
  tables_.put<Evals>(std::make_shared<const model::Evaluation>(std::move(eval)));
  touch_table(Table::evals);
}

// An evaluation that placed all there was to place has done what those still wait for.
void Apply::cancel_blocked_evals(const model::Evaluation& successful) {
  const std::string key = job_key(successful.namespace_, successful.job_id);
  if (tables_.job_use(key).blocked_evals == 0) return;
  std::vector<Ref<model::Evaluation>> blocked;
  for_each_prefixed(tables_.evals_by_job(), pair_key(key, ""), [&](const Ref<model::Evaluation>& eval) {
    if (eval->status == model::EvalStatus::blocked && eval->id != successful.id) blocked.push_back(eval);
    return true;
  });
  for (const auto& eval : blocked) {
    model::Evaluation canceled = *eval;
    canceled.status = model::EvalStatus::canceled;
    canceled.status_description = fmt::format("evaluation \"{}\" successful", successful.id);
    store_eval(std::move(canceled));
  }
}

}  // namespace core::state
