// Asks the servers for their diagnosis every few seconds. Only the rule DIAGNOSIS reads the answers.
#pragma once

#include <cstddef>

#include "simulator/worlds/cluster/cluster.hpp"

namespace simulator {

/// Asks the servers of the region in turn, from now until the run ends.
inline void keep_asking_for_diagnosis(Cluster& cluster, std::size_t region, std::size_t round = 0) {
  constexpr core::Duration interval{3'000'000'000};
  const auto server = static_cast<NodeId>(round % cluster.servers());
  for (const char* const target : {"/v1/jobs/health?namespace=*", "/v1/overview?namespace=*&all=true"}) {
    core::world::ApiRequested request{{}, "GET", target, {}, ""};
    if (!cluster.operator_token().empty()) request.headers["x-nomad-token"] = cluster.operator_token();
    if (cluster.region_of(server) == region)
      cluster.world().ask(server, std::move(request), [](const auto& /*answer*/) {});
  }
  cluster.world().at(cluster.world().now() + interval,
                     [&cluster, region, round] { keep_asking_for_diagnosis(cluster, region, round + 1); });
}

}  // namespace simulator
