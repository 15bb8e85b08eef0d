#include "core/scheduler/cluster.hpp"

#include <algorithm>

#include "core/model/node_pool.hpp"
#include "core/scheduler/constraint.hpp"

namespace core::scheduler {

bool wants_datacenter(const model::Job& job, std::string_view datacenter) {
  return std::ranges::any_of(job.datacenters,
                             [&](const std::string& pattern) { return matches_glob(pattern, datacenter); });
}

bool wants_pool(const model::Job& job, std::string_view pool) {
  const std::string_view wanted = model::pool_named(job.node_pool);
  return wanted == model::pool_of_all || wanted == model::pool_named(pool);
}

namespace {

constexpr std::size_t prefetched_nodes = 8;

// What add_node() reads. Nodes lie far apart in memory, so it mostly waits for them.
void prefetch(const model::Node& node) {
  for (const void* const member : std::initializer_list<const void*>{
           &node.node_pool, &node.status, &node.drain_strategy, &node.scheduling_eligibility, &node.datacenter,
           &node.node_resources, &node.reserved_resources, &node.computed_class})
    __builtin_prefetch(member);
}

}  // namespace

Cluster::Cluster(const state::State& snapshot, std::string_view namespace_, std::string_view job_id,
                 const model::Job& job)
    : snapshot_(&snapshot), class_ids_{{"", 0}}, volumes_(snapshot, namespace_, job_id) {
  slots_.reserve(snapshot.node_count());
  std::vector<const model::Node*> nodes;
  nodes.reserve(snapshot.node_count());
  snapshot.nodes("", [&](const state::Ref<model::Node>& node) {
    nodes.push_back(node.get());
    return true;
  });
  for (std::size_t i = 0; i < nodes.size(); ++i) {
    if (i + prefetched_nodes < nodes.size()) prefetch(*nodes[i + prefetched_nodes]);
    add_node(*nodes[i], job);
  }
  snapshot.allocs_of_job(namespace_, job_id, [&](const state::Ref<model::Allocation>& alloc) {
    if (!alloc->terminal()) add_live(*alloc);
    if (is_stopping(*alloc) && alloc->next_allocation.empty() && alloc->job != nullptr &&
        alloc->job->create_index == job.create_index)
      stopping_by_name_.emplace(alloc->name, alloc->id);
    return true;
  });
}

void Cluster::add_node(const model::Node& node, const model::Job& job) {
  if (!wants_pool(job, node.node_pool)) return;
  ++nodes_in_pool_;
  if (!node.ready()) return;
  const Datacenter& datacenter = datacenter_of(node, job);
  if (!datacenter.wanted) return;
  ++*datacenter.ready;
  Slot& slot = slots_.emplace_back();
  slot.node = &node;
  slot.total = capacity_of(node);
  slot.class_id = class_id_of(node);
}

const Cluster::Datacenter& Cluster::datacenter_of(const model::Node& node, const model::Job& job) {
  if (last_datacenter_ != nullptr && last_datacenter_->first == node.datacenter) return last_datacenter_->second;
  auto found = datacenters_.find(node.datacenter);
  if (found == datacenters_.end()) {
    Datacenter made{wants_datacenter(job, node.datacenter), nullptr};
    if (made.wanted) made.ready = &ready_by_datacenter_[node.datacenter];
    found = datacenters_.emplace(node.datacenter, made).first;
  }
  last_datacenter_ = &*found;
  return found->second;
}

std::uint32_t Cluster::class_id_of(const model::Node& node) {
  if (last_class_ != nullptr && last_class_->first == node.computed_class) return last_class_->second;
  auto found = class_ids_.find(node.computed_class);
  if (found == class_ids_.end()) {
    found = class_ids_.emplace(node.computed_class, static_cast<std::uint32_t>(classes_.size())).first;
    classes_.push_back(node.computed_class);
  }
  last_class_ = &*found;
  return found->second;
}

Live Cluster::add_live(const model::Allocation& alloc) {
  Live live{find(alloc.node_id), nullptr, alloc.task_group};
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
  live_.erase(at);
  return live;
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
  snapshot_->live_allocs_of_node(slot.node->id, [&](const state::Ref<model::Allocation>& alloc) {
    if (!holds_room(*alloc)) return true;
    const Capacity held = used_by(alloc->allocated_resources);
    slot.used += held;
    if (alloc->server_terminal()) slot.stopping += held;
    return true;
  });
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
  holdings_.erase(index);
  Slot& slot = slots_[index];
  ++slot.generation;
  if (!slot.loaded) return;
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
  if (resources.shared.ports.empty() && resources.shared.networks.empty() && holdings_.empty()) {
    const bool plain = std::ranges::all_of(resources.tasks, [](const auto& task) {
      return task.second.networks.empty() && task.second.cpu.reserved_cores.empty();
    });
    if (plain) return;
  }
  placed_[index].push_back(resources);
  if (const auto at = holdings_.find(index); at != holdings_.end()) holdings_.erase(at);
}

void Cluster::place_elsewhere(const model::Node& node, std::string_view alloc_id, std::string_view group) {
  live_.insert_or_assign(std::string(alloc_id), Live{no_slot, &node, group});
}

Holdings& Cluster::holdings(SlotIndex index) {
  if (const auto at = holdings_.find(index); at != holdings_.end()) return at->second;
  Holdings& made = holdings_.emplace(index, Holdings(*slots_[index].node)).first->second;
  snapshot_->live_allocs_of_node(slots_[index].node->id, [&](const state::Ref<model::Allocation>& alloc) {
    if (holds_room(*alloc)) made.add(alloc->allocated_resources);
    return true;
  });
  if (const auto at = placed_.find(index); at != placed_.end())
    for (const model::AllocatedResources& resources : at->second) made.add(resources);
  return made;
}

}  // namespace core::scheduler
