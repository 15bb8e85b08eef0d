#include "core/state/runs.hpp"

#include "core/model/run_result.hpp"

namespace core::state {

std::optional<model::JobRun> finished_run(const State& state, const model::Job& job) {
  if (job.status != model::JobStatus::dead) return std::nullopt;
  std::vector<const model::Allocation*> allocs;
  state.allocs_of_job(job.namespace_, job.id, [&](const Ref<model::Allocation>& alloc) {
    allocs.push_back(alloc.get());
    return true;
  });
  return model::finished_run(job, allocs);
}

std::optional<model::JobRun> finished_run(const Tables& tables, const model::Job& job) {
  if (job.status != model::JobStatus::dead) return std::nullopt;
  std::vector<const model::Allocation*> allocs;
  for_each_prefixed(tables.allocs_by_job(), pair_key(Jobs::key(job), ""), [&](const Ref<model::Allocation>& alloc) {
    allocs.push_back(alloc.get());
    return true;
  });
  return model::finished_run(job, allocs);
}

Ref<model::RunHistory> run_history(const State& state, const model::Job& parent) {
  return state.row<RunHistories>(Jobs::key(parent));
}

}  // namespace core::state
