// The node that this client reports to the servers. Other parts add drivers, volumes and attributes to it.
#pragma once

#include <utility>

#include "core/base/function_ref.hpp"
#include "core/client/turn.hpp"

namespace core::client {

class LocalNode {
 public:
  using Hooks = parts::Hooks<>;

  /// Returns the node. Its ID is empty until HostKnown is emitted.
  const model::Node& get() const { return node_; }
  void set(model::Node node) { node_ = std::move(node); }
  /// Applies `edit`, recomputes the node class, and emits NodeChanged if the servers need the update.
  void change(Turn& turn, base::FunctionRef<void(model::Node&)> edit);
  /// Changes the node's status from `initializing` to `ready` for later registrations.
  void set_ready() { node_.status = model::NodeStatus::ready; }

 private:
  model::Node node_;
};

}  // namespace core::client
