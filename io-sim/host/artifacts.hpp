// Artifact downloads on a simulated host. Staged downloads are discarded when the agent exits.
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

  /// Returns the number of downloads that are in progress or waiting to be installed.
  std::size_t staged() const { return staged_.size(); }

 private:
  AgentLink& link_;
  AllocFiles& files_;
  /// The staged files of each download, by path in the allocation directory. A download has no files until it
  /// completes.
  std::map<core::world::WorkToken, std::map<std::string, std::string>> staged_;
};

}  // namespace io_sim
