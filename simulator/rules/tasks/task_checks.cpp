#include "simulator/rules/tasks/task_checks.hpp"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "simulator/rules/health.hpp"
#include "simulator/worlds/cluster/cluster.hpp"

namespace simulator::checkers {
namespace {

// Time allowed to resync with Consul after a fault: one call that times out plus the longest retry delay.
constexpr core::Duration consul_recovery{25'000'000'000};

}  // namespace

void TaskChecks::note_faults(NodeId node, TrueTime at) {
  io_sim::World& world = cluster_.world();
  OfNode& known = nodes_[node];
  const bool is_hindered = world.lag(node) > Health::well_lag || world.disk(node).faults().no_descriptors;
  known.agent_calm = is_hindered ? at : std::max(known.agent_calm, world.runs_since(node));
  const io_sim::Consul* const consul = world.consul(node);
  const bool is_troubled = consul == nullptr || !consul->is_up() ||
                           std::exchange(known.consul_life, consul->life()) != consul->life() ||
                           world.troubles().find("consul", node) != 0;
  known.consul_calm = std::max(known.consul_calm, (is_troubled ? at : known.agent_calm) + consul_recovery);
}

std::optional<AllocSight> TaskChecks::sight_of(NodeId node, TrueTime at, const core::model::Allocation* alloc) {
  const auto* const group = alloc != nullptr && alloc->job ? alloc->job->find_group(alloc->task_group) : nullptr;
  if (group == nullptr) return std::nullopt;
  const io_sim::World& world = cluster_.world();
  const OfNode& known = nodes_[node];
  return AllocSight{
      *alloc,           *group,           world.host(node), world.consul(node), at, world.clock_reading(node).wall,
      known.agent_calm, known.consul_calm};
}

std::optional<Violation> TaskChecks::look(NodeId node, TrueTime at) {
  const core::agent::Agent* const agent = on_ ? cluster_.agent(node) : nullptr;
  if (agent == nullptr || agent->client() == nullptr) return std::nullopt;
  note_faults(node, at);
  for (const core::model::Allocation* const alloc : agent->client()->allocs()) {
    const auto sight = sight_of(node, at, alloc);
    if (!sight) continue;
    OfAlloc& checkers = nodes_[node].allocs[alloc->id];
    if (const auto wrong = checkers.restarts.look(*sight, coverage_)) return violation("CHECKS", node, at, *wrong);
    if (const auto wrong = checkers.verdicts.look(*sight)) return violation("HEALTHY", node, at, *wrong);
    if (const auto wrong = checkers.listings.look(*sight)) return violation("LISTED", node, at, *wrong);
  }
  return std::nullopt;
}

std::optional<Violation> TaskChecks::signalled(NodeId node, TrueTime at, const core::world::TaskKey& key) {
  const core::agent::Agent* const agent = on_ ? cluster_.agent(node) : nullptr;
  const auto sight = agent == nullptr ? std::nullopt : sight_of(node, at, agent->client()->alloc(key.alloc_id));
  const auto wrong = sight ? nodes_[node].allocs[key.alloc_id].restarts.signalled(*sight, key.task) : std::nullopt;
  if (!wrong) return std::nullopt;
  return violation("CHECKS", node, at, *wrong);
}

Violation TaskChecks::violation(const char* invariant, NodeId node, TrueTime at, const std::string& wrong) const {
  return {invariant, at, fmt::format("on {}: {}", cluster_.name(node), wrong), node};
}

}  // namespace simulator::checkers
