#include "core/scheduler/cluster.hpp"

#include <algorithm>

#include "core/model/node_pool.hpp"
#include "core/scheduler/constraint.hpp"
#include "core/state/shortlists.hpp"

namespace core::scheduler {

bool wants_datacenter(const model::Job& job, std::string_view datacenter) {
  return std::ranges::any_of(job.datacenters,
                             [&](const std::string& pattern) { return matches_glob(pattern, datacenter); });
}

bool wants_pool(const model::Job& job, std::string_view pool) {
  const std::string_view wanted = model::pool_named(job.node_pool);
  return wanted == model::pool_of_all || wanted == model::pool_named(pool);
}

Cluster::Cluster(const state::State& snapshot, const NodeView& nodes, std::string_view namespace_,
                 std::string_view job_id, const model::Job& job)
    : snapshot_(&snapshot), class_ids_{{"", 0}}, volumes_(snapshot, namespace_, job_id) {
  add_nodes(nodes, job);
  snapshot.allocs_of_job(namespace_, job_id, [&](const state::Ref<model::Allocation>& alloc) {
    if (!alloc->terminal()) add_live(*alloc);
    if (is_stopping(*alloc) && alloc->next_allocation.empty() && alloc->job != nullptr &&
        alloc->job->create_index == job.create_index)
      stopping_by_name_.emplace(alloc->name, alloc->id);
    return true;
  });
}

void Cluster::add_nodes(const NodeView& nodes, const model::Job& job) {
  std::vector<std::optional<Use>> uses(nodes.kinds());
  slots_.reserve(nodes.rows().size());
  for (const NodeView::Row& row : nodes.rows()) {
    std::optional<Use>& use = uses[row.kind];
    if (!use) use = use_of(*row.node, job);
    if (use->is_in_pool) ++nodes_in_pool_;
    if (use->ready_in_datacenter == nullptr) continue;
    ++*use->ready_in_datacenter;
    slots_.push_back({.node = row.node, .total = row.total, .class_id = use->class_id});
  }
}

Cluster::Use Cluster::use_of(const model::Node& node, const model::Job& job) {
  if (!wants_pool(job, node.node_pool)) return {};
  if (!node.ready() || !wants_datacenter(job, node.datacenter)) return {.is_in_pool = true};
  const auto [known, is_new] = class_ids_.try_emplace(node.computed_class, static_cast<std::uint32_t>(classes_.size()));
  if (is_new) classes_.push_back(node.computed_class);
  return {true, &ready_by_datacenter_[node.datacenter], known->second};
}

Live Cluster::add_live(const model::Allocation& alloc) {
  Live live{find(alloc.node_id), nullptr, alloc.task_group, stopped_while_leaving_.contains(alloc.id)};
  if (live.slot != no_slot) {
    live.node = slots_[live.slot].node;
    ++slots_[live.slot].job_allocs;
  } else if (const auto node = snapshot_->node(alloc.node_id)) {
    live.node = node.get();
  }
  live_.insert_or_assign(alloc.id, live);
  return live;
}

std::optional<Live> Cluster::forget_live(const model::Allocation& alloc) {
  const auto at = live_.find(alloc.id);
  if (at == live_.end()) return std::nullopt;
  const Live live = at->second;
  if (live.slot != no_slot) --slots_[live.slot].job_allocs;
  if (live.is_leaving) stopped_while_leaving_.insert(alloc.id);
  live_.erase(at);
  return live;
}

std::optional<Live> Cluster::mark_leaving(const model::Allocation& alloc) {
  const auto at = live_.find(alloc.id);
  if (at == live_.end() || at->second.is_leaving) return std::nullopt;
  const Live before = at->second;
  at->second.is_leaving = true;
  if (before.slot != no_slot) ++slots_[before.slot].generation;
  return before;
}

SlotIndex Cluster::find(std::string_view node_id) const {
  const auto at =
      std::ranges::lower_bound(slots_, node_id, {}, [](const Slot& s) -> std::string_view { return s.node->id; });
  if (at == slots_.end() || at->node->id != node_id) return no_slot;
  return static_cast<SlotIndex>(at - slots_.begin());
}

std::string_view Cluster::stopping_named(std::string_view name) const {
  const auto found = stopping_by_name_.find(name);
  return found == stopping_by_name_.end() ? std::string_view() : found->second;
}

void Cluster::load(Slot& slot) {
  slot.loaded = true;
  const state::NodeUse* const use = snapshot_->shortlists().node_uses().find(slot.node->id);
  if (use == nullptr) return;
  slot.used = use->used;
  slot.stopping = use->stopping;
}

std::optional<Live> Cluster::stop(const model::Allocation& alloc) {
  if (alloc.terminal() || !stopped_.insert(alloc.id).second) return std::nullopt;
  const auto live = forget_live(alloc);
  change_usage(alloc, false);
  return live;
}

void Cluster::change_usage(const model::Allocation& alloc, bool comes) {
  const SlotIndex index = find(alloc.node_id);
  if (index == no_slot) return;
  if (state::holds_something_exclusive(alloc.allocated_resources)) {
    if (comes)
      holdings(index).add(alloc.allocated_resources);
    else
      holdings(index).remove(alloc.allocated_resources);
  }
  Slot& slot = slots_[index];
  ++slot.generation;
  if (!slot.loaded) load(slot);
  const Capacity held = used_by(alloc.allocated_resources);
  Capacity change;
  if (comes)
    change += held;
  else
    change -= held;
  slot.used += change;
  if (alloc.server_terminal()) slot.stopping += change;
}

std::optional<Live> Cluster::restore(const model::Allocation& alloc) {
  if (stopped_.erase(alloc.id) == 0) return std::nullopt;
  const Live live = add_live(alloc);
  change_usage(alloc, true);
  return live;
}

void Cluster::evict(const model::Allocation& alloc) {
  if (!alloc.client_terminal() && stopped_.insert(alloc.id).second) change_usage(alloc, false);
}

void Cluster::spare(const model::Allocation& alloc) {
  if (stopped_.erase(alloc.id) != 0) change_usage(alloc, true);
}

void Cluster::place(SlotIndex index, std::string_view alloc_id, std::string_view group,
                    const model::AllocatedResources& resources) {
  Slot& slot = slots_[index];
  if (!slot.loaded) load(slot);
  slot.used += used_by(resources);
  ++slot.generation;
  ++slot.job_allocs;
  live_.insert_or_assign(std::string(alloc_id), Live{index, slot.node, group});
  if (state::holds_something_exclusive(resources)) holdings(index).add(resources);
}

void Cluster::place_elsewhere(const model::Node& node, std::string_view alloc_id, std::string_view group) {
  live_.insert_or_assign(std::string(alloc_id), Live{no_slot, &node, group});
}

Holdings& Cluster::holdings(SlotIndex index) {
  if (const auto at = holdings_.find(index); at != holdings_.end()) return at->second;
  return holdings_.try_emplace(index, node(index), snapshot_->shortlists().use_of(node(index).id).held).first->second;
}

}  // namespace core::scheduler
