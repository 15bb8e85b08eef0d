// Ends the tasks that run on this host and that the state folder has no record of, before any allocation starts.
//
// That happens when an older copy of the folder was put back. The servers are about to give this node the allocations
// that are missing in it, and their tasks would run twice.
//
// It is only for a folder that has a node ID. An empty folder makes another node, which gets none of those allocations:
// their tasks end by themselves, while others take their place.
#pragma once

#include <vector>

#include "core/client/calls.hpp"
#include "core/client/node/startup.hpp"

namespace core::client {

/// It holds the client's start until they have ended. What goes wrong is logged, and the client starts all the same.
class UnrecordedTasks {
 public:
  UnrecordedTasks(Calls& calls, Startup& startup) : calls_(calls), startup_(startup) {}

  void on(Turn& turn, const HostKnown& known);

 private:
  void kill(Turn& turn, const std::vector<world::FoundTask>& tasks);

  Calls::Owner calls_;
  Startup& startup_;
};

}  // namespace core::client
