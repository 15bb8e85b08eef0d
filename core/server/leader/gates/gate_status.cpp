#include "core/server/leader/gates/gate_status.hpp"

#include <vector>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "core/server/leader/gates/batch_queue.hpp"
#include "core/server/leader/gates/dependencies.hpp"
#include "core/server/leader/gates/gate_lines.hpp"
#include "core/state/gates.hpp"

namespace core::server {
namespace {

constexpr std::size_t max_waiting_launches = 10;

std::string unmet_dependencies(const state::State& state, const model::Job& job) {
  std::vector<std::string> unmet;
  if (job.dependencies)
    for (const model::JobDependency& one : job.dependencies->jobs)
      if (const auto found = dependency_state(state, {job, one}); found.verdict != DependencyState::Verdict::met)
        unmet.push_back(
            fmt::format("job \"{}\" {}{}", one.name, found.description,
                        found.verdict == DependencyState::Verdict::open ? "" : " (so this one will not start)"));
  return unmet.empty() ? "all have just been met" : fmt::to_string(fmt::join(unmet, ", "));
}

// Names the oldest child that has a slot.
std::string behind_sibling(const state::State& state, const model::Job& job) {
  state::Ref<model::Job> front;
  state.hot_jobs(job.namespace_, job.parent_id + "/", [&](const state::Ref<model::Job>& other) {
    if (other->parent_id == job.parent_id && other->id != job.id &&
        (front == nullptr || other->create_index < front->create_index) &&
        has_slot(state, state::Jobs::key(*other), other.get()))
      front = other;
    return true;
  });
  return front != nullptr ? fmt::format(", behind \"{}\"", front->id) : "";
}

// Who may read a job may read all jobs of its namespace, but perhaps no others.
std::string behind_in_queue(const model::JobGate& gate, const model::JobGate& front) {
  if (front.namespace_ != gate.namespace_) return ", behind a job of another namespace";
  return front.job_id != gate.job_id ? fmt::format(", behind \"{}\"", front.job_id) : "";
}

}  // namespace

std::int32_t limit_of(const state::State& state, const model::JobGate& gate, const model::Job& job) {
  const auto parent = job.parent_id.empty() ? nullptr : state.job(job.namespace_, job.parent_id);
  return parent != nullptr ? state::max_concurrent_of(*parent) : gate.max_concurrent;
}

bool has_limit(const state::State& state, const model::Job& job) {
  if (job.parent_id.empty()) return false;
  const auto parent = state.job(job.namespace_, job.parent_id);
  if (parent != nullptr) return state::max_concurrent_of(*parent) > 0;
  return job.parameterized_job && job.parameterized_job->max_concurrent > 0;
}

bool has_full_line(const state::State& state, const model::Job& periodic) {
  std::size_t waiting = 0;
  state.rows<state::JobGates>(state::Jobs::key(periodic) + "/periodic-", [&](const state::Ref<model::JobGate>& gate) {
    return !gate->waits() || ++waiting < max_waiting_launches;
  });
  return waiting == max_waiting_launches;
}

GateStatus gate_status(const state::State& state, const model::JobGate& gate, WallTime now) {
  const auto job = state::waiting_version(state, gate);
  const bool is_update = gate.update != nullptr;
  if (gate.skipped) return {(is_update ? "The update was skipped: " : "The job was skipped: ") + gate.description};
  if (gate.stage == model::GateStage::failed || job == nullptr)
    return {(is_update ? "The update was not applied: " : "The job did not start: ") + gate.description};
  if (gate.stage == model::GateStage::dependency)
    return {fmt::format("The {} waits for its dependencies: {}", is_update ? "update" : "job",
                        unmet_dependencies(state, *job))};
  GateStatus out;
  if (gate.stage == model::GateStage::limit) {
    state.rows<state::JobGates>(state::job_key(job->namespace_, job->parent_id + "/"), [&](const auto& other) {
      if (other->stage != model::GateStage::limit) return true;
      ++out.waiting;
      if (other->create_index <= gate.create_index) ++out.position;
      return true;
    });
    out.description =
        fmt::format("The job waits for a slot of \"{}\" (max_concurrent = {}), at position {} of {}{}", job->parent_id,
                    limit_of(state, gate, *job), out.position, out.waiting, behind_sibling(state, *job));
    return out;
  }
  state::Ref<model::JobGate> front;
  if (const auto pool = state.row<state::NodePools>(job->node_pool))
    for (const QueuedJob& one : queued_jobs(state, *pool, now)) {
      if (front == nullptr) front = one.gate;
      out.waiting = one.position;
      if (one.gate->job_id == gate.job_id && one.gate->namespace_ == gate.namespace_) out.position = one.position;
    }
  out.description =
      gate.waits()
          ? fmt::format("The job waits in the queue of node pool \"{}\", at position {} of {}{}", job->node_pool,
                        out.position, out.waiting, front != nullptr ? behind_in_queue(gate, *front) : "")
          : fmt::format("The queue of node pool \"{}\" waits until this job is placed", job->node_pool);
  return out;
}

}  // namespace core::server
