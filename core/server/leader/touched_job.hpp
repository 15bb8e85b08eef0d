// Lets a duty that follows a few jobs ignore the changes of all others.
#pragma once

#include <string_view>

#include "core/state/state.hpp"

namespace core::server {

/// Calls `visit` with the key of each job that is affected by a changed job, summary, allocation, evaluation,
/// deployment or node. A key may be repeated.
inline void visit_touched_jobs(const state::State& state, const state::Touched& row,
                               base::FunctionRef<void(std::string_view)> visit) {
  constexpr std::string_view of_job = "job:";  // see core/state/watch.hpp
  if (row.table == state::Table::jobs || row.table == state::Table::job_summaries) {
    visit(row.key);
  } else if (row.table == state::Table::allocs || row.table == state::Table::evals) {
    if (row.key.starts_with(of_job)) visit(std::string_view(row.key).substr(of_job.size()));
  } else if (row.table == state::Table::deployments) {
    if (const auto deployment = state.deployment(row.key))
      visit(state::job_key(deployment->namespace_, deployment->job_id));
  } else if (row.table == state::Table::nodes) {
    state.live_allocs_of_node(row.key, [&](const state::Ref<model::Allocation>& alloc) {
      visit(state::job_key(alloc->namespace_, alloc->job_id));
      return true;
    });
  }
}

}  // namespace core::server
