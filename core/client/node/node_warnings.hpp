// Keeps the agent's warnings about its machine among the node's attributes.
#pragma once

#include <map>
#include <string>

#include "core/client/node/local_node.hpp"

namespace core::client {

class NodeWarnings {
 public:
  explicit NodeWarnings(LocalNode& node) : node_(node) {}

  using Hooks = parts::Hooks<WarningsChanged, HostKnown>;
  void on(Turn& turn, const WarningsChanged& changed);
  void on(Turn& turn, const HostKnown&) { publish(turn); }

 private:
  void publish(Turn& turn);

  LocalNode& node_;
  std::map<std::string, std::string> warnings_;
};

}  // namespace core::client
