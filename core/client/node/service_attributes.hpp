// Keeps the node's Consul and Vault attributes across agent restarts.
//
// A running agent keeps these attributes during an outage. A restarted agent must do the same, because the servers stop
// system tasks on a node that lacks them, and because templates and proxies read them. The next successful probe
// replaces the restored values.
//
// Attributes are restored only if the service is still configured and a task from this boot has not ended. Otherwise a
// node could never lose the attributes of a service that was uninstalled.
#pragma once

#include <string>

#include "core/client/node/local_node.hpp"
#include "core/client/store.hpp"

namespace core::client {

class ServiceAttributes {
 public:
  ServiceAttributes(const Config& config, Calls& calls, const Store& store, LocalNode& node)
      : config_(config), store_(store), node_(node), calls_(calls) {}

  using Hooks = parts::Hooks<parts::Timer, HostKnown, ClientStarted, NodeChanged>;
  void on(Turn&, const HostKnown& known) { boot_id_ = known.host->boot_id; }
  void on(Turn& turn, const ClientStarted& started);
  void on(Turn& turn, const NodeChanged&);
  void wake(Turn& turn);
  Instant deadline() const { return calls_.has_open() ? Instant::never() : save_at_; }

 private:
  void restore(model::Node& node) const;

  const Config& config_;
  const Store& store_;
  LocalNode& node_;
  Calls::Owner calls_;
  std::string boot_id_;
  bool has_started_ = false;
  std::string saved_;  // the file's contents: a JSON object, or empty if there are no attributes
  Instant save_at_ = Instant::never();
};

}  // namespace core::client
