#include "core/server/leader/job_rows.hpp"

#include <algorithm>

#include "core/state/gates.hpp"
#include "core/state/shortlists.hpp"

namespace core::server {

std::vector<const model::Allocation*> allocs_of(const state::State& state, std::string_view job_key) {
  const std::size_t end = job_key.find('\0');
  std::vector<const model::Allocation*> out;
  state.allocs_of_job(job_key.substr(0, end), job_key.substr(end + 1), [&](const state::Ref<model::Allocation>& alloc) {
    out.push_back(alloc.get());
    return true;
  });
  return out;
}

std::uint64_t evaluated_index(const state::State& state, const model::Job& job, WallTime after) {
  const auto gate = state::gate_of(state, job);
  std::uint64_t highest = 0;
  state.evals_of_job(job.namespace_, job.id, [&](const state::Ref<model::Evaluation>& eval) {
    const bool is_delayed = (eval->status == model::EvalStatus::pending && eval->wait_until.is_set()) ||
                            (gate != nullptr && gate->update != nullptr && gate->eval_id == eval->id);
    if (eval->status != model::EvalStatus::canceled && !is_delayed &&
        WallTime{std::min(eval->create_time, eval->modify_time)} >= after)
      highest = std::max(highest, eval->snapshot_index != 0 ? eval->snapshot_index : eval->create_index);
    return true;
  });
  return highest;
}

void jobs_in_transition(const state::State& state, const state::Touched* row,
                        base::FunctionRef<bool(const model::Allocation&)> wanted,
                        base::FunctionRef<void(std::string_view)> visit) {
  const auto& listed = state.shortlists().allocs_in_transition();
  const auto name_job = [&](const state::Ref<model::Allocation>& alloc) {
    if (wanted(*alloc)) visit(state::job_key(alloc->namespace_, alloc->job_id));
  };
  if (row == nullptr) return state::for_each_listed(listed, name_job);
  if (const auto* const found = row->table == state::Table::allocs ? listed.find(row->key) : nullptr) name_job(*found);
}

}  // namespace core::server
