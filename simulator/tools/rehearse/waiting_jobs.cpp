#include "simulator/tools/rehearse/waiting_jobs.hpp"

#include <algorithm>
#include <iterator>
#include <set>

#include <fmt/format.h>

#include "core/state/gates.hpp"
#include "simulator/report/story.hpp"

namespace simulator::rehearse {

void take_gate(Capture& capture, model::JobGate gate, core::base::FunctionRef<std::string()> describe) {
  constexpr std::size_t max_named = 5;
  if (gate.waits()) {
    const char* const fate = gate.stage == model::GateStage::dependency ? "waiting" : "in line";
    add_new(capture.notes.assumptions,
            {++capture.waiting_jobs <= max_named
                 ? fmt::format("{} is {}, as in the cluster. {}.", gate.job_id, fate, describe())
                 : fmt::format("Further jobs are {}, as in the cluster.", fate)});
    if (gate.stage == model::GateStage::dependency)
      add_new(capture.notes.assumptions, {"The runs that other jobs wait for succeed, unless a fault ends them."});
  }
  gate.source = nullptr;
  capture.gates.push_back(std::move(gate));
}

bool take_awaited_jobs(Capture& capture, std::span<const JobRef> submitted) {
  std::set<std::pair<std::string, std::string>> awaited;
  const auto note = [&](const JobRef& job) {
    if (job == nullptr || !job->dependencies || job->status == model::JobStatus::dead) return;
    for (const model::JobDependency& one : job->dependencies->jobs) awaited.emplace(job->namespace_, one.name);
  };
  std::ranges::for_each(capture.jobs, note);
  std::ranges::for_each(capture.gates, note, &model::JobGate::update);
  std::ranges::for_each(submitted, note);
  const auto is_awaited = [&](const JobRef& job) {
    return awaited.contains({job->namespace_, job->parent_id.empty() ? job->id : job->parent_id});
  };
  for (auto* const list : {&capture.jobs, &capture.versions})
    std::ranges::copy_if(capture.finished_jobs, std::back_inserter(*list), is_awaited);
  return std::erase_if(capture.finished_jobs, is_awaited) > 0;
}

void describe_wait(Rollout& rollout, const model::Job& job, const core::state::State& now) {
  const auto gate = core::state::gate_of(now, job);
  if (gate == nullptr || rollout.status == "not registered") return;
  if (gate->stage == model::GateStage::dependency)
    rollout = {job.id, "waiting", "registered, but its dependencies are not met"};
  if (gate->stage == model::GateStage::failed)
    rollout = {job.id, gate->skipped ? "registered" : "never started", gate->description};
}

std::vector<std::string> doubts_of_waits(const core::state::State& before, const core::state::State& now) {
  std::vector<std::string> ids;
  now.rows<core::state::JobGates>("", [&](const core::state::Ref<model::JobGate>& gate) {
    // A periodic job may always have a new launch that waits.
    const bool is_new_child =
        gate->create_index > before.index() && !now.job(gate->namespace_, gate->job_id)->parent_id.empty();
    if (gate->stage == model::GateStage::dependency && !is_new_child) ids.push_back(gate->job_id);
    return true;
  });
  if (ids.empty()) return {};
  return {
      fmt::format("The rehearsal ends before the dependencies of {} are met. In the cluster, that may happen sooner.",
                  list_text(ids))};
}

}  // namespace simulator::rehearse
