// ARRIVAL: an imported node stays as it is until its client registers or an operator purges it. Until then it gets no
// new allocations, and those that it has are neither lost nor replaced. It arrives once its client can reach the
// servers. The other rules then require whatever has waited for it.
#include "simulator/rules/jobs/arrivals.hpp"

#include <fmt/format.h>

#include "core/state/holds.hpp"
#include "simulator/rules/jobs/list.hpp"

namespace simulator::promises {
namespace {

bool may_run_in_old_cluster(const State& state, const model::Allocation& alloc) {
  return !alloc.client_terminal() && has_not_moved(state.node(alloc.node_id).get());
}

class Arrivals final : public Promise {
 public:
  using Promise::Promise;

  Wrong changed(const Change& change) override {
    for (const auto& [before, after] : change.nodes) {
      if (!has_not_moved(before.get())) continue;
      if (after == nullptr && !past_.is_requested("/v1/node/" + before->id + "/purge"))
        return fmt::format("node {} is removed before its machine has moved", before->name);
      if (after != nullptr && after->status != before->status &&
          after->status_description == before->status_description)
        return fmt::format("the status of node {} changes before its machine has moved", before->name);
    }
    for (const auto& [before, after] : change.allocs)
      if (Wrong wrong =
              before == nullptr ? judge_placed(change.before, *after) : judge_changed(change.before, *before, after))
        return wrong;
    return std::nullopt;
  }

  void owed(const Moment& moment, Debts& debts) const override {
    for (const Ref<model::Node>& node : moment.nodes)
      if (has_not_moved(node.get()) && judged(moment.hosts.works(*node)))
        debts.push_back(fmt::format("node {} is waited for although its client runs", node->name));
  }

 private:
  static Wrong judge_changed(const State& state, const model::Allocation& before, const Alloc& after) {
    if (!may_run_in_old_cluster(state, before)) return std::nullopt;
    if (after == nullptr || after->client_status == model::ClientStatus::lost)
      return fmt::format("{} is lost before its machine has moved", title_of(before));
    if (after->next_allocation != before.next_allocation && judged(!after->next_allocation.empty()))
      return fmt::format("{} is replaced before its machine has moved", title_of(before));
    return std::nullopt;
  }

  static Wrong judge_placed(const State& state, const model::Allocation& placed) {
    if (has_not_moved(state.node(placed.node_id).get()))
      return fmt::format("{} is placed on {} before that machine has moved", title_of(placed), placed.node_name);
    if (is_per_node(*placed.job) || is_canary(placed)) return std::nullopt;
    // An instance that already had two allocations at the import may keep two.
    const Alloc previous = state.alloc(placed.previous_allocation);
    if (previous != nullptr && !may_run_in_old_cluster(state, *previous)) return std::nullopt;
    for (const Alloc& other : group_in(state, placed).allocs)
      if (other->name == placed.name && !is_canary(*other) && may_run_in_old_cluster(state, *other))
        return fmt::format("{} is placed while the old cluster runs {}", title_of(placed), title_of(*other));
    return std::nullopt;
  }
};

}  // namespace

bool has_not_moved(const model::Node* node) {
  return node != nullptr && node->status == model::NodeStatus::initializing &&
         node->status_description == core::state::node_not_moved;
}

bool runs_in_old_cluster(const State& state, const model::Job& job) {
  bool found = false;
  state.allocs_of_job(job.namespace_, job.id, [&](const Alloc& alloc) {
    found = may_run_in_old_cluster(state, *alloc);
    return !found;
  });
  return found;
}

std::unique_ptr<Promise> make_arrivals(const Terms& terms, const Past& past) {
  return std::make_unique<Arrivals>(terms, past);
}

}  // namespace simulator::promises
