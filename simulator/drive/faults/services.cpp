// Makes the checks of running instances fail, and looks services up.
#include <algorithm>

#include <fmt/format.h>

#include "simulator/drive/faults/director.hpp"
#include "simulator/worlds/cluster/serving.hpp"

namespace simulator {

void Director::act(const Doing& doing, const FailChecks& failure) {
  std::vector<NodeId> hosts = choose(failure.on, {}, true);
  for (NodeId node = 0; failure.on.empty() && node < cluster_.size(); ++node) hosts.push_back(node);
  std::vector<std::pair<NodeId, const core::model::Allocation*>> candidates;
  for (const NodeId node : hosts) {
    if (!cluster_.is_client(node) || cluster_.agent(node) == nullptr) continue;
    for (const core::model::Allocation* const alloc : cluster_.agent(node)->client()->allocs())
      if (alloc->job_id == failure.job && !alloc->terminal() && serving_truth(cluster_, node, *alloc).serves())
        candidates.emplace_back(node, alloc);
  }
  const std::uint64_t wanted = draw(rng_, failure.instances);
  const core::Duration flaps_every = draw(rng_, failure.flaps_every);
  std::vector<std::pair<NodeId, std::string>> chosen;
  std::vector<std::string> titles;
  while (chosen.size() < wanted && !candidates.empty()) {
    std::swap(candidates[rng_.below(candidates.size())], candidates.back());
    const auto [node, alloc] = candidates.back();
    candidates.pop_back();
    cluster_.world().host(node).fail_checks(alloc->id, flaps_every);
    chosen.emplace_back(node, alloc->id);
    titles.push_back(fmt::format("{} on {}", alloc->name, cluster_.name(node)));
  }
  if (chosen.empty()) return tell(fmt::format("job {} has no serving instance whose checks could fail", failure.job));
  const std::string checks = "the checks of " + list_text(titles);
  tell(checks + (flaps_every > core::Duration{} ? " start to flap" : " start to fail"));
  undo(doing, [this, chosen, checks] {
    tell(checks + " recover");
    for (const auto& [node, alloc_id] : chosen) cluster_.world().host(node).recover_checks(alloc_id);
  });
}

void Director::act(const Doing& /*doing*/, const LookUpService& lookup) {
  std::vector<NodeId> asked = choose(lookup.on, {}, true);
  if (lookup.on.empty()) asked.push_back(static_cast<NodeId>(rng_.below(cluster_.servers())));
  for (const NodeId node : asked) look_up_service(cluster_, node, lookup.service);
}

}  // namespace simulator
