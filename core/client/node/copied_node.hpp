// Generates new node IDs when another agent already uses the current ones, as happens when a data directory is copied.
// On NodeIdsInUse, the other parts drop their state for the old IDs.
#pragma once

#include "core/client/node/local_node.hpp"
#include "core/client/store.hpp"

namespace core::client {

class CopiedNode {
 public:
  CopiedNode(Calls& calls, const Store& store, LocalNode& node) : store_(store), node_(node), calls_(calls) {}

  using Hooks = parts::Hooks<NodeIdsInUse>;
  /// Emits NodeIdsReplaced once the new IDs are persisted.
  void on(Turn& turn, const NodeIdsInUse&);

 private:
  const Store& store_;
  LocalNode& node_;
  Calls::Owner calls_;
};

}  // namespace core::client
