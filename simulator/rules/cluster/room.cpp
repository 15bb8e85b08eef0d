#include "simulator/rules/cluster/room.hpp"

#include <algorithm>
#include <set>

#include "simulator/rules/jobs/room.hpp"

namespace simulator::checkers {
namespace {

bool fits_on_some_node(const core::state::State& state, const promises::Group& group, const core::model::Job& version) {
  std::set<std::string_view> served;
  if (promises::is_per_node(version))
    for (const promises::Alloc& alloc : group.allocs) served.insert(alloc->node_id);
  bool fits = false;
  state.nodes("", [&](const core::state::Ref<core::model::Node>& node) {
    fits =
        !served.contains(node->id) && promises::has_room(state, version, *version.find_group(group.spec->name), *node);
    return !fits;
  });
  return fits;
}

bool lacks_one_that_fits(const core::state::State& state, const promises::Group& group) {
  const core::model::Job& job = *group.job;
  // A sysbatch job may have finished on the nodes where it has no allocation.
  if (!group.is_wanted() || job.type == "sysbatch" || promises::Past().is_held(state, group)) return false;
  const auto keeps_its_place = [&](const promises::Alloc& alloc) {
    if (promises::is_batch(job))
      return alloc->next_allocation.empty() || alloc->client_status == core::model::ClientStatus::complete;
    return !alloc->server_terminal() ||
           (alloc->next_allocation.empty() && promises::stop_on_client_after(promises::spec_of(*alloc)));
  };
  if (!promises::is_per_node(job) && std::ranges::count_if(group.allocs, keeps_its_place) >= group.count())
    return false;
  // A replacement may have the version of the allocation that it replaces.
  std::set<std::uint64_t> versions{job.version};
  return fits_on_some_node(state, group, job) && std::ranges::all_of(group.allocs, [&](const promises::Alloc& alloc) {
           return !versions.insert(alloc->job->version).second || fits_on_some_node(state, group, *alloc->job);
         });
}

}  // namespace

bool would_be_placed(const core::state::State& state, const core::model::Evaluation& eval, core::WallTime) {
  const auto job = state.job(eval.namespace_, eval.job_id);
  const auto summary = state.job_summary(eval.namespace_, eval.job_id);
  if (job == nullptr || summary == nullptr || summary->held) return false;
  return std::ranges::any_of(summary->summary, [&](const auto& entry) {
    return entry.second.queued > 0 && lacks_one_that_fits(state, promises::group_in(state, *job, entry.first));
  });
}

}  // namespace simulator::checkers
