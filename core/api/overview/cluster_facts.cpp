#include "core/api/overview/cluster_facts.hpp"

#include <algorithm>

#include <fmt/format.h>

#include "core/api/overview/causes.hpp"
#include "core/api/overview/machine_problems.hpp"
#include "core/model/consul_wish.hpp"
#include "core/model/serving.hpp"
#include "core/scheduler/cluster.hpp"
#include "core/state/arrivals.hpp"
#include "core/state/shortlists.hpp"

namespace core::api {
namespace {

/// Nodes that fail together are missed over some time, because their heartbeats are spread. A longer pause than this
/// separates two outages.
constexpr std::int64_t outage_gap_seconds = 120;
/// Bounds the work of one request, which would otherwise grow with the product of jobs and nodes.
constexpr std::size_t max_ready_nodes_returned = 100'000;

void raise_to(model::Capacity& most, const model::Capacity& other) {
  most.cpu = std::max(most.cpu, other.cpu);
  most.memory_mb = std::max(most.memory_mb, other.memory_mb);
  most.disk_mb = std::max(most.disk_mb, other.disk_mb);
}

}  // namespace

bool is_missed(const model::Node& node) {
  return !model::is_reachable(&node) && node.scheduling_eligibility == model::Eligibility::eligible;
}

const std::vector<Outage>& ClusterFacts::outages() {
  if (outages_) return *outages_;
  outages_.emplace();
  std::vector<const model::Node*> missed;
  call_.state().nodes("", [&](const state::Ref<model::Node>& node) {
    if (is_missed(*node)) missed.push_back(node.get());
    return spend_on_row(call_.budget);
  });
  const auto replaced = replaced_nodes(call_, missed);
  std::erase_if(missed, [&](const model::Node* node) { return replaced.contains(node); });
  std::ranges::stable_sort(missed, {}, &model::Node::status_updated_at);
  std::vector<const model::Node*> together;
  for (const model::Node* node : missed) {
    if (!together.empty() && node->status_updated_at > together.back()->status_updated_at + outage_gap_seconds)
      add_outages(std::exchange(together, {}));
    together.push_back(node);
  }
  add_outages(std::move(together));
  return *outages_;
}

// Nodes of one datacenter are one outage. Otherwise each node pool has its own.
void ClusterFacts::add_outages(std::vector<const model::Node*> nodes) {
  const bool share_datacenter = std::ranges::all_of(
      nodes, [&](const model::Node* node) { return node->datacenter == nodes.front()->datacenter; });
  std::map<std::string_view, std::size_t> by_pool;
  for (const model::Node* node : nodes) {
    const std::string_view pool = share_datacenter ? std::string_view() : node->node_pool;
    const auto [entry, is_new] = by_pool.try_emplace(pool, outages_->size());
    if (is_new) outages_->push_back({"nodes\n" + node->id, {}});
    (*outages_)[entry->second].nodes.push_back(node);
    outage_of_node_[node->id] = latest_outage_[{node->node_pool, node->datacenter}] = entry->second;
  }
}

const Outage* ClusterFacts::outage_of(std::string_view node_id) {
  const std::vector<Outage>& all = outages();
  const auto found = outage_of_node_.find(node_id);
  return found != outage_of_node_.end() ? &all[found->second] : nullptr;
}

const Outage* ClusterFacts::latest_outage_for(const model::Job& job) {
  const std::vector<Outage>& all = outages();
  std::optional<std::size_t> latest;
  for (const auto& [place, outage] : latest_outage_)
    if (is_place_of(job, place)) latest = std::max(latest.value_or(0), outage);
  return latest ? &all[*latest] : nullptr;
}

bool ClusterFacts::is_place_of(const model::Job& job, const Place& place) const {
  if (!call_.budget.spend(1 + job.datacenters.size())) return false;
  return scheduler::wants_pool(job, place.first) && scheduler::wants_datacenter(job, place.second);
}

void ClusterFacts::measure_rooms() {
  rooms_.emplace();
  call_.state().nodes("", [&](const state::Ref<model::Node>& node) {
    if (node->scheduling_eligibility != model::Eligibility::eligible ||
        (node->status == model::NodeStatus::ready && !node->impairment.empty()))
      withdrawn_nodes_[{node->node_pool, node->datacenter}].push_back(node.get());
    if (!node->ready()) return spend_on_row(call_.budget);
    Room& room = (*rooms_)[{node->node_pool, node->datacenter}];
    model::Capacity left = model::capacity_of(*node);
    raise_to(room.largest, left);
    const state::NodeUse use = call_.state().shortlists().use_of(node->id);
    (left += use.stopping) -= use.used;
    raise_to(room.most_free, left);
    ready_nodes_[{node->node_pool, node->datacenter}].push_back({node.get(), left});
    return spend_on_row(call_.budget);
  });
}

std::optional<std::vector<ClusterFacts::ReadyNode>> ClusterFacts::ready_nodes_for(const model::Job& job) {
  if (!rooms_) measure_rooms();
  std::vector<ReadyNode> out;
  for (const auto& [place, nodes] : ready_nodes_) {
    if (!is_place_of(job, place)) continue;
    nodes_returned_ += nodes.size();
    if (nodes_returned_ > max_ready_nodes_returned || !call_.budget.spend(20 * nodes.size())) return std::nullopt;
    out.insert(out.end(), nodes.begin(), nodes.end());
  }
  return out;
}

std::vector<const model::Node*> ClusterFacts::withdrawn_nodes_for(const model::Job& job) {
  std::vector<const model::Node*> out;
  if (!may_read_nodes()) return out;
  if (!rooms_) measure_rooms();
  for (const auto& [place, nodes] : withdrawn_nodes_) {
    if (!is_place_of(job, place)) continue;
    nodes_returned_ += nodes.size();
    if (nodes_returned_ > max_ready_nodes_returned || !call_.budget.spend(20 * nodes.size())) break;
    out.insert(out.end(), nodes.begin(), nodes.end());
  }
  return out;
}

std::optional<scheduler::Misfit> ClusterFacts::misfit_of(const model::Job& job, scheduler::Outlook outlook) {
  if (has_tried_too_many_nodes() || !spend_on_row(call_.budget)) return std::nullopt;
  auto out = scheduler::find_misfit(call_.state(), job, outlook);
  const std::size_t tried = out ? call_.state().node_count() : 1;  // most searches that succeed end at once
  nodes_tried_ += tried;
  call_.budget.spend(20 * tried);
  return out;
}

bool ClusterFacts::has_tried_too_many_nodes() const { return nodes_tried_ > max_ready_nodes_returned; }

std::string ClusterFacts::outage_text(const model::Allocation& alloc) {
  const Outage* const outage = may_read_nodes() ? outage_of(alloc.node_id) : nullptr;
  const std::int64_t others = outage != nullptr ? std::ssize(outage->nodes) - 1 : 0;
  return fmt::format("Node \"{}\"{} stopped sending heartbeats.", alloc.node_name,
                     others > 0 ? " and " + counted(others, "other node") : "");
}

const ClusterFacts::JobIds& ClusterFacts::jobs_on_unsettled_nodes() {
  if (!unsettled_jobs_) {
    auto& jobs = unsettled_jobs_.emplace();
    const state::State& state = call_.state();
    for (auto it = state.shortlists().node_uses().begin(); !it.at_end() && spend_on_row(call_.budget); ++it) {
      const auto node = state.node(it->key);
      if (model::is_reachable(node.get()) && !state::is_awaited(*node) && !node->drain_strategy) continue;
      state.live_allocs_of_node(it->key, [&](const state::Ref<model::Allocation>& alloc) {
        jobs.emplace(alloc->namespace_, alloc->job_id);
        return spend_on_row(call_.budget);
      });
    }
  }
  return *unsettled_jobs_;
}

std::optional<ClusterFacts::Room> ClusterFacts::room_for(const model::Job& job) {
  if (!may_read_nodes()) return std::nullopt;
  if (!rooms_) measure_rooms();
  std::optional<Room> out;
  for (const auto& [place, room] : *rooms_) {
    if (!is_place_of(job, place)) continue;
    if (!out) out.emplace();
    raise_to(out->largest, room.largest);
    raise_to(out->most_free, room.most_free);
  }
  return out;
}

bool ClusterFacts::has_consul() {
  if (has_consul_) return *has_consul_;
  bool found = false;
  call_.state().nodes("", [&](const state::Ref<model::Node>& node) {
    found = node->attributes.contains(model::consul_attribute);
    return !found && spend_on_row(call_.budget);
  });
  return has_consul_.emplace(found);
}

}  // namespace core::api
