#include "core/client/node/local_node.hpp"

#include "core/client/node/node.hpp"

namespace core::client {

void LocalNode::change(Turn& turn, base::FunctionRef<void(model::Node&)> edit) {
  const model::Node before = node_;
  edit(node_);
  node_.computed_class = computed_class(node_);
  if (differs_for_servers(before, node_)) turn.tell(NodeChanged{});
}

}  // namespace core::client
