#include "simulator/tools/try/job_view.hpp"

#include <algorithm>

#include "simulator/report/job_words.hpp"
#include "simulator/scenario/needs/job_traits.hpp"
#include "simulator/worlds/cluster/cluster.hpp"

namespace simulator::trial {
namespace {

namespace model = core::model;
using core::state::Ref;

void find_first_child(const core::state::State& state, const model::Job& parent, std::int64_t since, JobView& view) {
  Ref<model::Job> first;
  state.jobs(parent.namespace_, parent.id + '/', [&](const Ref<model::Job>& child) {
    if (child->submit_time < since) return true;
    if (child->is_periodic())
      view.periodic_child = child->id;
    else if (!first || child->create_index < first->create_index)
      first = child;
    return true;
  });
  if (first) view.job_id = first->id;
}

Instance instance_of(const Cluster& cluster, const Ref<model::Allocation>& alloc) {
  Instance out{alloc, serving_truth(cluster, *alloc)};
  if (!out.truth.host || !out.truth.has_process) return out;
  const auto& processes = cluster.world().host(*out.truth.host).tasks();
  for (const model::Task& task : alloc->job->find_group(alloc->task_group)->tasks) {
    const auto found = processes.find({alloc->id, task.name});
    if (found == processes.end() || found->second.ended) continue;
    out.processes.insert(task.name);
    out.is_warming_up = out.is_warming_up || (is_main(task) && !found->second.is_healthy(cluster.world().now()));
  }
  return out;
}

void read_evaluations(const core::state::State& state, const std::string& name_space, JobView& view) {
  Ref<model::Evaluation> latest;
  state.evals_of_job(name_space, view.job_id, [&](const Ref<model::Evaluation>& eval) {
    if (eval->status == model::EvalStatus::pending) {
      const std::int64_t wait = std::max(eval->wait_until.unix_ns, io_sim::world_began_unix_ns);
      view.next_evaluation = std::min(view.next_evaluation, TrueTime{wait - io_sim::world_began_unix_ns});
    }
    if (eval->status == model::EvalStatus::complete && (!latest || eval->modify_index > latest->modify_index))
      latest = eval;
    return true;
  });
  if (!latest) return;
  for (const auto& [group, metric] : latest->failed_tg_allocs) {
    view.placement_failures[group] =
        report::placement_failure_text(state.job(name_space, view.job_id).get(), group, metric);
    view.placement_metrics[group] = metric;
  }
}

}  // namespace

const core::state::State* leader_state(const Cluster& cluster) {
  const auto leader = cluster.established_leader();
  return leader ? &cluster.server(*leader)->state() : nullptr;
}

JobView view_of(const Cluster& cluster, const model::Job& job, core::Duration launched) {
  JobView out;
  const core::state::State* const state = leader_state(cluster);
  if (state == nullptr) return out;
  const std::int64_t since = is_batch(job) ? io_sim::world_began_unix_ns + launched.count() : 0;
  if (has_children(job))
    find_first_child(*state, job, since, out);
  else if (state->job(job.namespace_, job.id))
    out.job_id = job.id;
  if (out.job_id.empty()) return out;
  state->allocs_of_job(job.namespace_, out.job_id, [&](const Ref<model::Allocation>& alloc) {
    if (alloc->create_time >= since) out.instances.push_back(instance_of(cluster, alloc));
    return true;
  });
  out.deployment = state->latest_deployment(job.namespace_, out.job_id);
  read_evaluations(*state, job.namespace_, out);
  return out;
}

}  // namespace simulator::trial
