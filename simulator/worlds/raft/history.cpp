#include "simulator/worlds/raft/history.hpp"

#include "simulator/property/raft_cluster.hpp"

namespace simulator::worlds {
namespace {

// Each step is a second of the cluster's own faults.
Outcome play_raft(io_sim::Choices& choices, std::size_t max_steps, Detail detail) {
  io_sim::Stream setup = choices.stream("cluster");
  const std::size_t servers = 1 + setup.below(5);
  property::RaftOptions options = property::RaftOptions::drawn(setup.below(std::uint64_t{1} << 32), servers);
  const std::size_t steps = draw_steps(choices, max_steps).size();
  options.length = std::chrono::seconds(steps);
  property::RaftCluster cluster(options);
  cluster.run();
  Outcome out{.hash = io_sim::mixed(cluster.messages, cluster.committed()),
              .steps = steps,
              .requests = cluster.messages,
              .produced = cluster.committed()};
  if (const auto& broken = cluster.broken()) out.violation = {broken->invariant, {cluster.now().ns}, broken->how};
  if (detail != Detail::nothing) out.story = cluster.report() + "\n";
  return out;
}

}  // namespace

const SmallWorld raft_world{.name = "raft",
                            .about = "Run random faults and requests on clusters of 1 to 5 Raft servers.",
                            .product = "commits",
                            .default_seeds = 1000,
                            .default_steps = 24,
                            .play = play_raft};

}  // namespace simulator::worlds
