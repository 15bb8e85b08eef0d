// Lists, in a node attribute, the allocations whose running tasks wait for the disk (Task::is_outdated). The servers
// make a problem of it. The files and errors are in the tasks' events, which only readers of the job can see.
#pragma once

#include <set>
#include <string>

#include "core/client/alloc/allocations.hpp"
#include "core/client/node/local_node.hpp"

namespace core::client {

class OutdatedTasks {
 public:
  OutdatedTasks(LocalNode& node, const Allocations& allocs) : node_(node), allocs_(allocs) {}

  using Hooks = parts::Hooks<AllocChanged, AllocRemoved>;
  void on(Turn& turn, const AllocChanged& changed) { follow(turn, changed.alloc_id); }
  void on(Turn& turn, const AllocRemoved& removed) { follow(turn, removed.alloc_id); }

 private:
  void follow(Turn& turn, const std::string& alloc_id);

  LocalNode& node_;
  const Allocations& allocs_;
  std::set<std::string> outdated_;  // allocation IDs
};

}  // namespace core::client
