#include "simulator/tools/rehearse/departures.hpp"

#include <map>

#include "simulator/tools/rehearse/replica.hpp"
#include "simulator/worlds/cluster/serving.hpp"

namespace simulator::rehearse {
namespace {

bool has_completed(const model::Allocation& alloc) {
  return is_batch(alloc.job->type) && alloc.client_status == model::ClientStatus::complete && !alloc.server_terminal();
}

Departure::Cause cause_of(const Original& original, const Departure& departure) {
  using enum Departure::Cause;
  const model::Allocation& alloc = *departure.alloc;
  if (!alloc.preempted_by_allocation.empty()) return preempted;
  if (original.host_outage) return *original.host_outage;
  if (alloc.desired_transition.migrate == true) return drained;
  if (alloc.client_status == model::ClientStatus::failed) return failed;
  return departure.successor && departure.successor->job->version != alloc.job->version ? updated : stopped;
}

// Returns the newest new allocation of each instance, by namespace and name.
std::map<std::pair<std::string, std::string>, AllocRef> newest_allocs(const core::state::State& state,
                                                                      std::uint64_t first_index) {
  std::map<std::pair<std::string, std::string>, AllocRef> out;
  state.allocs("", [&](const AllocRef& alloc) {
    if (alloc->create_index <= first_index || alloc->job->type.starts_with("sys")) return true;
    AllocRef& known = out[{alloc->namespace_, alloc->name}];
    if (known == nullptr || known->create_index < alloc->create_index) known = alloc;
    return true;
  });
  return out;
}

}  // namespace

std::string group_name_of(const GroupKey& key) {
  return GroupOutcome{std::get<0>(key), std::get<1>(key), std::get<2>(key)}.name();
}

std::vector<Departure> departures_of(const std::vector<Original>& originals, const Cluster& cluster,
                                     const core::state::State& state, std::uint64_t first_index) {
  const auto successors = newest_allocs(state, first_index);
  std::vector<Departure> out;
  for (const Original& original : originals) {
    const AllocRef now = state.alloc(original.alloc->id);
    const AllocRef& alloc = now == nullptr ? original.alloc : now;
    if (has_completed(*alloc) || (now != nullptr && !now->terminal() && !original.host_outage)) continue;
    const ServingTruth truth = serving_truth(cluster, original.host, *alloc);
    if (now != nullptr && !now->terminal() && truth.has_process && is_reachable(cluster, original.host)) continue;
    Departure departure{alloc, cluster.name(original.host)};
    departure.node_is_dead =
        original.host_outage == Departure::Cause::node_died && !cluster.world().is_up(original.host);
    if (const auto next = successors.find({alloc->namespace_, alloc->name}); next != successors.end()) {
      departure.successor = next->second;
      departure.successor_works = has_completed(*next->second) || serving_truth(cluster, *next->second).serves();
    }
    if (!alloc->preempted_by_allocation.empty()) departure.preemptor = state.alloc(alloc->preempted_by_allocation);
    departure.cause = cause_of(original, departure);
    out.push_back(std::move(departure));
  }
  return out;
}

}  // namespace simulator::rehearse
