// Configures the simulated world from the scenario: task behaviour and the contents of images, artifacts and sites.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "simulator/worlds/cluster/cluster.hpp"

namespace simulator {

class Scripts {
 public:
  /// Installs the callbacks through which the simulated world reads this configuration. This object must outlive the
  /// run.
  Scripts(Cluster& cluster, const Scenario& scenario, io_sim::Choices& choices);
  Scripts(const Scripts&) = delete;
  Scripts& operator=(const Scripts&) = delete;
  ~Scripts() = default;

 private:
  struct Whose {
    std::string job;
    std::optional<std::uint64_t> version;
    std::string task;
    std::string image;
    std::string kill_signal;
    std::string parent;  // the periodic or parameterized job that launched the job
  };

  io_sim::TaskLife life_of(NodeId node, const io_sim::Launch& launch);
  io_sim::FetchLife life_of(NodeId node, const core::world::FetchArtifact& fetch);
  io_sim::ImageLife image(NodeId node, const std::string& name);
  Whose whose(NodeId node, const core::world::TaskKey& key) const;
  const TaskPlan* plan_of(const Whose& task) const;

  const Cluster& cluster_;
  const Scenario& scenario_;
  std::vector<io_sim::Stream> chances_;  // indexed by node
  std::map<std::pair<NodeId, core::world::TaskKey>, std::uint32_t> starts_;
};

}  // namespace simulator
