// Decides whether an allocation needs its own network, how to configure it, and when to create and remove it.
// AllocNetwork (alloc_network.hpp) performs the setup and teardown.
#pragma once

#include <memory>
#include <optional>
#include <string>

#include "core/client/network/alloc_network.hpp"
#include "core/client/network/network_check.hpp"
#include "core/client/task/placement.hpp"

namespace core::client {

class GroupNetwork {
 public:
  /// Keeps `placement.alloc.network_status` up to date. `stored` is the state from before an agent restart.
  GroupNetwork(Turn& turn, const Facilities& facilities, Placement& placement,
               const std::optional<StoredNetwork>& stored);

  enum class Demand {
    none,    // a task may be using the network, or the allocation directory does not exist yet
    make,    // tasks are waiting to start and none is running
    remove,  // all tasks have ended
  };
  /// Advances the network toward `demand`. If setup has failed, returns the error once.
  std::optional<std::string> advance(Turn& turn, Demand demand);
  void held(Turn& turn, const drivers::NetworkHeld& held);
  /// Call when the allocation has ended. The driver may still hold a network from before an agent restart.
  void release_driver(Turn& turn);
  void wake(Turn& turn);
  Instant deadline() const { return network_ ? network_->deadline() : Instant::never(); }

  /// True if the state changed since the last mark_saved().
  bool has_changes() const { return network_ && network_->has_changes(); }
  std::optional<StoredNetwork> stored() const { return network_ ? network_->stored() : std::nullopt; }
  void mark_saved();
  /// Call when the state as of the last mark_saved() has been written to disk.
  void persisted(Turn& turn);

  /// True if the network is up or the host does not need to create one.
  bool is_ready() const { return !network_ || network_->is_up(); }
  /// True if a task may start. A network restored after an agent restart must pass a CNI check first.
  bool admits_tasks() const;
  bool is_gone() const { return !network_ || network_->is_gone(); }
  /// True if the CNI check failed. Running tasks must then restart in a new network.
  bool is_broken() const { return is_broken_; }
  /// True while plugin detection has not yet determined how the group's network will be created.
  bool waits_for_plugins() const;
  /// Returns the namespace path, or "" for host networking.
  std::string path() const { return network_ ? network_->path() : ""; }

 private:
  const model::NetworkResource* wanted() const;
  bool has_holding_driver(const model::Task& task) const;
  const model::Task* holder() const;
  void pass_on_requests(Turn& turn);
  void create(const std::optional<StoredNetwork>& stored);
  AllocNetwork::Plan plan_for(std::string config) const;
  std::optional<std::string> make(Turn& turn);
  void advance_check(Turn& turn);
  void tell_holder(Turn& turn, bool holds, bool releases);

  const Facilities& facilities_;
  Placement& placement_;
  std::unique_ptr<AllocNetwork> network_;  // null if the host creates no network for the group
  bool is_restored_ = false;               // the network has been up since before the agent restarted
  std::unique_ptr<NetworkCheck> check_;    // checks a restored network
  bool is_broken_ = false;
};

}  // namespace core::client
