// The node that this client reports to the servers. Other parts add drivers, volumes and attributes to it.
#pragma once

#include <map>
#include <string>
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
  /// Sets a machine warning (model/machine_warnings.hpp), or removes it if `value` is empty. Returns true if that is a
  /// change.
  bool set_warning(Turn& turn, std::string_view key, const std::string& value);
  /// Adds a node event, which the next registration carries, and emits NodeChanged. Only the newest few are kept until
  /// then. Each registration is a Raft write, so the caller must limit how often it calls this.
  void add_event(Turn& turn, std::string subsystem, std::string message,
                 std::map<std::string, std::string> details = {});
  /// Drops the events that the servers have received with `registered`.
  void forget_events_of(const model::Node& registered);
  /// Changes the node's status from `initializing` to `ready` for later registrations.
  void set_ready() { node_.status = model::NodeStatus::ready; }

 private:
  model::Node node_;
};

}  // namespace core::client
