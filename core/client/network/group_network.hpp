// Whether an allocation has a network of its own, what that is made of, and when it is made and removed. The work
// itself is in alloc_network.hpp.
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
  /// It keeps `placement.alloc.network_status` up to date. `stored` is what an earlier life of the agent has left.
  GroupNetwork(Turn& turn, const Facilities& facilities, Placement& placement,
               const std::optional<StoredNetwork>& stored);

  enum class Demand {
    none,    // a task may be running in it, or the allocation has no folder yet
    make,    // tasks want to start, and none runs
    remove,  // all tasks have ended
  };
  /// Does what follows from the demand and from the answers so far. Returns why the network cannot be made, once.
  std::optional<std::string> advance(Turn& turn, Demand demand);
  void held(Turn& turn, const drivers::NetworkHeld& held);
  /// The allocation has ended. Its driver may still hold the network for an earlier life of the agent.
  void release_driver(Turn& turn);
  void wake(Turn& turn);
  Instant deadline() const { return network_ ? network_->deadline() : Instant::never(); }

  /// Since the last mark_saved().
  bool has_changes() const { return network_ && network_->has_changes(); }
  std::optional<StoredNetwork> stored() const { return network_ ? network_->stored() : std::nullopt; }
  void mark_saved();
  /// What was marked as saved is on the disk.
  void persisted(Turn& turn);

  /// It is whole, or the allocation needs none from the host.
  bool is_ready() const { return !network_ || network_->is_up(); }
  /// A task may start in it. What an earlier life of the agent has made is first checked against the host.
  bool admits_tasks() const;
  bool is_gone() const { return !network_ || network_->is_gone(); }
  /// Its plugins have found that it does not work. Tasks that run in it have to start again in a new one.
  bool is_broken() const { return is_broken_; }
  /// It is not known yet who makes the network that the group wants.
  bool waits_for_plugins() const;
  /// Of its namespace; empty: the host's network.
  std::string path() const { return network_ ? network_->path() : ""; }

 private:
  const model::NetworkResource* wanted() const;
  void create(const std::optional<StoredNetwork>& stored);
  AllocNetwork::Plan plan_for(std::string config) const;
  std::optional<std::string> make(Turn& turn);
  void advance_check(Turn& turn);
  void tell_holder(Turn& turn, bool holds, bool releases);

  const Facilities& facilities_;
  Placement& placement_;
  std::unique_ptr<AllocNetwork> network_;  // null: it has none of the host's making
  bool is_restored_ = false;               // an earlier life of the agent has made it, and it has been up since
  std::unique_ptr<NetworkCheck> check_;    // of such a one
  bool is_broken_ = false;
};

}  // namespace core::client
