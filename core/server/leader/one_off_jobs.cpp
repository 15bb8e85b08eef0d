#include "core/server/leader/one_off_jobs.hpp"

#include <algorithm>

#include "core/model/one_off.hpp"
#include "core/server/leader/job_rows.hpp"
#include "core/server/leader/scheduling/evaluations.hpp"
#include "core/state/shortlists.hpp"

namespace core::server {
namespace {

constexpr Duration one_off_placement_timeout = 30s;
constexpr Duration one_off_start_timeout = 10min;  // twice the default timeout of an image pull

}  // namespace

void OneOffJobs::all_keys(VisitKey visit) {
  for (auto it = state().shortlists().one_off_jobs().begin(); !it.at_end(); ++it) visit(it->key);
}

void OneOffJobs::keys_of(const state::Touched& row, VisitKey visit) {
  if (row.table == state::Table::jobs && state().shortlists().one_off_jobs().contains(row.key)) visit(row.key);
  followed_jobs_of(row, visit);
}

Decision OneOffJobs::decide(Now now, const std::string& key, Memory& /*memory*/) {
  const auto job = state().row<state::Jobs>(key);
  if (job == nullptr || !model::is_one_off(*job)) return {};
  const auto allocs = allocs_of(state(), key);
  if (!job->stop && std::ranges::none_of(allocs, &model::Allocation::terminal)) {
    if (std::ranges::any_of(allocs, &model::Allocation::serves)) return {.waits = true};
    const WallTime limit =
        WallTime{job->submit_time} + (allocs.empty() ? one_off_placement_timeout : one_off_start_timeout);
    if (now.wall < limit) return {.alarm = limit};
  }
  Decision out;
  out.commands.emplace_back(
      state::DeregisterJob{job->namespace_, job->id, /*purge=*/true,
                           evaluation_of(*job, model::EvalTrigger::job_deregister, now, leader().rng()), now.wall});
  return out;
}

}  // namespace core::server
