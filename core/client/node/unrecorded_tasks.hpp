// Before any allocation starts, kills running tasks that have no record in the state directory.
//
// Such tasks exist after the state directory is restored from a backup. The servers would resend the missing
// allocations, and their tasks would then run twice.
//
// Tasks are killed only if the state directory contains a node ID. With an empty directory the client registers as a
// new node and does not receive the old allocations; their tasks keep running until they exit, and the servers schedule
// replacements.
#pragma once

#include <vector>

#include "core/client/calls.hpp"
#include "core/client/node/startup.hpp"

namespace core::client {

/// Delays client startup until the tasks have exited. Errors are logged and do not prevent startup.
class UnrecordedTasks {
 public:
  UnrecordedTasks(Calls& calls, Startup& startup) : calls_(calls), startup_(startup) {}

  using Hooks = parts::Hooks<HostKnown>;
  void on(Turn& turn, const HostKnown& known);

 private:
  void kill(Turn& turn, const std::vector<world::FoundTask>& tasks);

  Calls::Owner calls_;
  Startup& startup_;
};

}  // namespace core::client
