// The node, as this client describes it to the servers. Each part adds what it knows: drivers, volumes, attributes.
#pragma once

#include <utility>

#include "core/base/function_ref.hpp"
#include "core/client/turn.hpp"

namespace core::client {

class LocalNode {
 public:
  /// Its ID is empty until HostKnown.
  const model::Node& get() const { return node_; }
  void set(model::Node node) { node_ = std::move(node); }
  /// Computes the class again afterwards, and tells NodeChanged if the servers have to hear of the change.
  void change(Turn& turn, base::FunctionRef<void(model::Node&)> edit);
  /// It registers as `initializing` at first, and as `ready` from then on.
  void set_ready() { node_.status = model::NodeStatus::ready; }

 private:
  model::Node node_;
};

}  // namespace core::client
