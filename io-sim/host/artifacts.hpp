// Downloads on a simulated host. They are staged, and end with the agent.
#pragma once

#include <map>
#include <string>

#include "core/world/work.hpp"
#include "io-sim/host/agent_link.hpp"
#include "io-sim/host/files.hpp"

namespace io_sim {

class Artifacts {
 public:
  Artifacts(AgentLink& link, AllocFiles& files) : link_(link), files_(files) {}

  void on(const core::world::FetchArtifact& fetch);
  void on(const core::world::InstallArtifact& install);
  void on(const core::world::EndWork& end) { staged_.erase(end.token); }
  void agent_ended() { staged_.clear(); }

  /// How many staging areas there are.
  std::size_t staged() const { return staged_.size(); }

 private:
  AgentLink& link_;
  AllocFiles& files_;
  /// By path in the allocation's folder; empty while the download is not complete.
  std::map<core::world::WorkToken, std::map<std::string, std::string>> staged_;
};

}  // namespace io_sim
