#include "core/state/arrivals.hpp"

#include "core/state/holds.hpp"

namespace core::state {
namespace {

bool is_due_for_change(const model::Allocation& alloc, const model::Job& job) {
  return alloc.server_terminal() || alloc.is_migrating() || alloc.job == nullptr ||
         alloc.job->create_index != job.create_index || alloc.job->version != job.version;
}

}  // namespace

bool is_awaited(const model::Node& node) {
  return node.status == model::NodeStatus::initializing && node.status_description == node_not_moved;
}

bool is_on_awaited_node(const State& state, const model::Allocation& alloc) {
  const auto node = state.node(alloc.node_id);
  return node != nullptr && is_awaited(*node);
}

Ref<model::Allocation> awaited_alloc_of(const State& state, const model::Job& job) {
  Ref<model::Allocation> found;
  if (job.is_per_node()) return found;
  state.allocs_of_job(job.namespace_, job.id, [&](const Ref<model::Allocation>& alloc) {
    if (!alloc->client_terminal() && is_due_for_change(*alloc, job) && is_on_awaited_node(state, *alloc)) found = alloc;
    return found == nullptr;
  });
  return found;
}

}  // namespace core::state
