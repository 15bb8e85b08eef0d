// Before any allocation starts, kills running tasks that have no record in the state directory.
//
// Such tasks exist after an older copy of the directory is restored. The servers are about to resend the missing
// allocations, whose tasks would then run twice.
//
// This applies only if the directory has a node ID. An empty directory creates a new node, which receives none of those
// allocations: their tasks are left to exit by themselves and are replaced.
#pragma once

#include <vector>

#include "core/client/calls.hpp"
#include "core/client/node/startup.hpp"

namespace core::client {

/// Delays client startup until the tasks have exited. Errors are logged and do not prevent startup.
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
