// Generates new node IDs when another agent already uses the current ones, as happens when a data directory is copied.
// On NodeIdsInUse, the other parts drop their state for the old IDs. In a managed cluster the copy also has the
// original's name and key, so it gets no new IDs and never registers again.
#pragma once

#include "core/client/node/local_node.hpp"
#include "core/client/store.hpp"

namespace core::client {

class CopiedNode {
 public:
  CopiedNode(Calls& calls, const Store& store, LocalNode& node) : store_(store), node_(node), calls_(calls) {}
  CopiedNode(const Config& config, Calls& calls, const Store& store, LocalNode& node)
      : store_(store), node_(node), calls_(calls), is_member_(config.is_member) {}

  bool is_refused() const { return is_refused_; }

  using Hooks = parts::Hooks<NodeIdsInUse>;
  /// Emits NodeIdsReplaced once the new IDs are persisted.
  void on(Turn& turn, const NodeIdsInUse&);

 private:
  const Store& store_;
  LocalNode& node_;
  Calls::Owner calls_;
  bool is_member_ = false;
  bool is_refused_ = false;
};

}  // namespace core::client
