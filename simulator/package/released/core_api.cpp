#include "core/api/overview/cluster_facts.hpp"
#include "core/model/serving.hpp"
#include "core/state/arrivals.hpp"

namespace core::api {

bool ClusterFacts::has_unreachable_allocs(const model::Job& job) {
  bool found = false;
  call_.state().allocs_of_job(job.namespace_, job.id, [&](const state::Ref<model::Allocation>& alloc) {
    const auto node = call_.state().node(alloc->node_id);
    found = !alloc->client_terminal() && (!model::is_reachable(node.get()) || state::is_awaited(*node));
    return !found;
  });
  return found;
}

}  // namespace core::api
