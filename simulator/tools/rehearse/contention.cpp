#include "simulator/tools/rehearse/contention.hpp"

#include <algorithm>
#include <array>
#include <charconv>
#include <map>
#include <optional>
#include <string>

#include "core/scheduler/device_requests.hpp"
#include "core/scheduler/feasibility.hpp"
#include "simulator/rules/jobs/room.hpp"
#include "simulator/scenario/plugins.hpp"
#include "simulator/tools/rehearse/departures.hpp"

namespace simulator::rehearse {
namespace {

namespace model = core::model;
using model::Capacity;

constexpr std::array capacity_dimensions{&Capacity::cpu, &Capacity::memory_mb, &Capacity::disk_mb, &Capacity::allocs};

// A group that needed room during the run.
struct Claimant {
  GroupKey key;
  core::state::Ref<model::Job> job;
  const model::TaskGroup* group = nullptr;
  std::int64_t instances = 0;
  Capacity size;  // of one instance
  std::set<std::int32_t> static_ports;
  std::int64_t devices = 0;  // of one instance
};

// A node that is ready at the end, with what ran on it at the start.
struct ReadyNode {
  core::state::Ref<model::Node> node;
  std::vector<AllocRef> residents;
};

// The places that a group has on one node.
struct Places {
  std::size_t number = 0;  // of the node
  std::int64_t count = 0;
  Capacity free;
};

// Counts the instances that the `distinct` constraints still allow on each node, or for each value of a property.
class DistinctLimits {
 public:
  DistinctLimits(const Claimant& claimant, const core::state::State& after, std::uint64_t first_index) {
    for (const auto* const constraints : {&claimant.job->constraints, &claimant.group->constraints}) {
      for (const model::Constraint& constraint : *constraints) {
        if (!core::scheduler::looks_at_allocations(constraint)) continue;
        const bool by_host = constraint.operand == "distinct_hosts";
        Limit limit{core::scheduler::Target(by_host ? "${node.unique.id}" : constraint.l_target)};
        std::from_chars(constraint.r_target.data(), constraint.r_target.data() + constraint.r_target.size(),
                        limit.most);
        after.allocs_of_job(claimant.job->namespace_, claimant.job->id, [&](const AllocRef& alloc) {
          const bool is_own = alloc->task_group == claimant.group->name;
          const bool counts = is_own ? alloc->create_index <= first_index : constraints == &claimant.job->constraints;
          const auto node = counts && !alloc->terminal() ? after.node(alloc->node_id) : nullptr;
          if (node != nullptr) ++limit.taken[limit.value_of(*node)];
          return true;
        });
        limits_.push_back(std::move(limit));
      }
    }
  }

  /// Returns how many of `wanted` places the node may have, and reserves them.
  std::int64_t take(const model::Node& node, std::int64_t wanted) {
    for (Limit& limit : limits_)
      wanted = std::clamp<std::int64_t>(limit.most - limit.taken[limit.value_of(node)], 0, wanted);
    for (Limit& limit : limits_) limit.taken[limit.value_of(node)] += wanted;
    return wanted;
  }

 private:
  struct Limit {
    core::scheduler::Target target;
    std::int64_t most = 1;
    std::map<std::string, std::int64_t> taken{};

    std::string value_of(const model::Node& node) const { return std::string(target.resolve(node).value_or("")); }
  };
  std::vector<Limit> limits_;
};

// A rival's `device` blocks may take devices from as many models as it has devices.
std::int64_t places_spoiled_by_devices(const Claimant& rival, const Claimant& claimant) {
  return claimant.devices > 0 ? rival.devices : 0;
}

// Returns how many places of `claimant` one instance of `rival` can spoil.
std::int64_t places_spoiled_by(const Claimant& rival, const Claimant& claimant) {
  std::int64_t out = std::max<std::int64_t>(places_spoiled_by_devices(rival, claimant), 1);
  for (const auto dimension : capacity_dimensions)
    if (const std::int64_t own = claimant.size.*dimension; own > 0)
      out = std::max(out, (rival.size.*dimension + own - 1) / own);
  return out;
}

// Returns how many places can be spoiled with these resources in all. A node's spare resources must be used up first.
std::int64_t places_spoiled_with(const Capacity& demand, const Claimant& claimant, const std::vector<Places>& places) {
  std::int64_t out = 0;
  for (const auto dimension : capacity_dimensions) {
    const std::int64_t size = claimant.size.*dimension;
    std::vector<std::pair<std::int64_t, std::int64_t>> offers;  // the cost of a node's first place, and its places
    for (const Places& one : places) offers.emplace_back(one.free.*dimension - one.count * size + 1, one.count);
    std::ranges::sort(offers);
    // With the k cheapest nodes opened, each further place on them costs `size`.
    std::int64_t left = size > 0 ? demand.*dimension : 0;
    std::int64_t opened = 0;
    std::int64_t most = 0;
    for (const auto& [cost, count] : offers) {
      left -= cost;
      if (left < 0) break;
      most = std::max(most, ++opened + left / size);
    }
    out += most;
  }
  return out;
}

class Contention {
 public:
  Contention(const core::state::State& before, const core::state::State& after, const std::vector<GroupOutcome>& groups)
      : before_(before), after_(after) {
    after.nodes("", [&](const core::state::Ref<model::Node>& node) {
      if (node->ready()) nodes_.push_back({node, {}});
      return true;
    });
    if (nodes_.empty()) return;
    std::map<GroupKey, std::int64_t> placed;
    after.allocs("", [&](const AllocRef& alloc) {
      if (alloc->create_index > before.index() && !alloc->server_terminal()) ++placed[group_key_of(*alloc)];
      return true;
    });
    for (const GroupOutcome& group : groups) add_claimant(group, placed[group_key_of(group)] + group.unplaced);
  }

  std::set<GroupKey> contested() && {
    std::set<GroupKey> out;
    if (claimants_.size() < 2) return out;
    for (ReadyNode& ready : nodes_)
      before_.live_allocs_of_node(ready.node->id, [&](const AllocRef& alloc) {
        ready.residents.push_back(alloc);
        return true;
      });
    places_.resize(claimants_.size());
    for (std::size_t number = 0; number < claimants_.size(); ++number)
      if (is_contested(number)) out.insert(claimants_[number].key);
    return out;
  }

 private:
  void add_claimant(const GroupOutcome& group, std::int64_t instances) {
    if (instances == 0) return;
    Claimant one{.key = group_key_of(group), .job = after_.job(group.namespace_, group.job), .instances = instances};
    one.group = one.job == nullptr ? nullptr : one.job->find_group(group.group);
    if (one.group == nullptr) return;
    const promises::Amount needs = promises::needs_of(*one.group, *nodes_.front().node);
    one.size = {needs.cpu_mhz, needs.memory_mb, needs.disk_mb, 1};
    for (const model::NetworkResource& network : one.group->networks)
      for (const model::Port& port : network.reserved_ports) one.static_ports.insert(port.value);
    one.devices = core::scheduler::devices_requested(*one.group);
    claimants_.push_back(std::move(one));
  }

  // The group's own instances that were replaced leave their room to it.
  Places places_on(std::size_t number, const Claimant& claimant) const {
    Places out{number, claimant.static_ports.empty() && !claimant.job->type.starts_with("sys") ? 1'000'000 : 1,
               model::capacity_of(*nodes_[number].node)};
    std::vector<model::NodeDeviceGroup> devices;
    if (claimant.devices > 0) devices = nodes_[number].node->node_resources.devices;
    for (const AllocRef& resident : nodes_[number].residents) {
      const bool is_own = resident->job_id == claimant.job->id && group_key_of(*resident) == claimant.key;
      if (const AllocRef now = is_own ? after_.alloc(resident->id) : resident; now == nullptr || now->terminal())
        continue;
      out.free -= model::used_by(resident->allocated_resources);
      for (const model::AllocatedPort& port : resident->allocated_resources.shared.ports)
        if (claimant.static_ports.contains(port.value)) out.count = 0;
      for (const auto& [name, task] : resident->allocated_resources.tasks)
        for (const model::AllocatedDevice& held : task.devices) take_devices(devices, held);
    }
    if (claimant.devices > 0) out.count = std::min(out.count, instances_served(*claimant.group, devices).value_or(0));
    for (const auto dimension : capacity_dimensions)
      if (claimant.size.*dimension > 0) out.count = std::min(out.count, out.free.*dimension / claimant.size.*dimension);
    return out;
  }

  // Stops when it has found `enough` places. Each entry has the places of one node.
  std::vector<Places> find_places(const Claimant& claimant, std::optional<std::int64_t> enough) const {
    const core::scheduler::JobRules job_rules(*claimant.job);
    const core::scheduler::GroupRules group_rules(*claimant.group, true);
    std::vector<Places> out;
    std::int64_t found = 0;
    for (std::size_t number = 0; number < nodes_.size() && (!enough || found < *enough); ++number) {
      const model::Node& node = *nodes_[number].node;
      if (!core::scheduler::wants_pool(*claimant.job, node.node_pool) ||
          !core::scheduler::wants_datacenter(*claimant.job, node.datacenter) || !job_rules.refuses(node).empty() ||
          !group_rules.refuses(node).empty() || !group_rules.misses(node).empty())
        continue;
      if (const Places places = places_on(number, claimant); places.count > 0) {
        out.push_back(places);
        found += places.count;
      }
    }
    return out;
  }

  const std::vector<Places>& all_places(std::size_t number) {
    if (!places_[number]) places_[number] = find_places(claimants_[number], std::nullopt);
    return *places_[number];
  }

  // Applies the `distinct` constraints, and returns the number of places that remain.
  std::int64_t limit(std::vector<Places>& places, const Claimant& claimant) const {
    DistinctLimits limits(claimant, after_, before_.index());
    std::int64_t out = 0;
    for (Places& one : places) out += one.count = limits.take(*nodes_[one.number].node, one.count);
    std::erase_if(places, [](const Places& one) { return one.count == 0; });
    return out;
  }

  bool is_contested(std::size_t number) {
    const Claimant& claimant = claimants_[number];
    // In a large cluster, the first nodes mostly settle the question.
    std::int64_t enough = 0;
    for (const Claimant& any : claimants_) enough += any.instances * places_spoiled_by(any, claimant);
    std::vector<Places> places = find_places(claimant, enough);
    if (limit(places, claimant) >= enough) return false;

    places = all_places(number);
    const std::int64_t available = limit(places, claimant);
    std::vector<bool> is_usable(nodes_.size());
    for (const Places& one : places) is_usable[one.number] = true;
    std::int64_t by_number = 0;
    std::int64_t by_ports_and_devices = 0;
    Capacity demand;
    for (std::size_t other = 0; other < claimants_.size(); ++other) {
      const Claimant& rival = claimants_[other];
      if (other == number ||
          std::ranges::none_of(all_places(other), [&](const Places& one) { return is_usable[one.number]; }))
        continue;
      by_number += rival.instances * places_spoiled_by(rival, claimant);
      const auto is_shared = [&](std::int32_t port) { return claimant.static_ports.contains(port); };
      if (std::ranges::any_of(rival.static_ports, is_shared)) by_ports_and_devices += rival.instances;
      by_ports_and_devices += rival.instances * places_spoiled_by_devices(rival, claimant);
      for (const auto dimension : capacity_dimensions) demand.*dimension += rival.instances * rival.size.*dimension;
    }
    const std::int64_t spoiled =
        std::min(by_number, by_ports_and_devices + places_spoiled_with(demand, claimant, places));
    return spoiled > 0 && available - spoiled < claimant.instances;
  }

  const core::state::State& before_;
  const core::state::State& after_;
  std::vector<ReadyNode> nodes_;
  std::vector<Claimant> claimants_;
  std::vector<std::optional<std::vector<Places>>> places_;  // by claimant; found when first needed
};

}  // namespace

std::set<GroupKey> contested_groups(const core::state::State& before, const core::state::State& after,
                                    const std::vector<GroupOutcome>& groups) {
  return Contention(before, after, groups).contested();
}

}  // namespace simulator::rehearse
