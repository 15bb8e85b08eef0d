// Gives the node new IDs when its own are those of another agent, which was there first: this machine's data folder
// was copied from that one. The other parts drop what they have under the old IDs when they hear NodeIdsInUse.
#pragma once

#include "core/client/node/local_node.hpp"
#include "core/client/store.hpp"

namespace core::client {

class CopiedNode {
 public:
  CopiedNode(Calls& calls, const Store& store, LocalNode& node) : store_(store), node_(node), calls_(calls) {}

  /// Tells NodeIdsReplaced when the new IDs are on the disk.
  void on(Turn& turn, const NodeIdsInUse&);

 private:
  const Store& store_;
  LocalNode& node_;
  Calls::Owner calls_;
};

}  // namespace core::client
