// Manages the network of one allocation: its namespace and the CNI plugin setup.
//
// Invariants:
// - The intent to create or remove the network is persisted first. If the agent crashes during either operation,
//   it removes the partial network after the restart.
// - is_up() is true only when setup is complete. Tasks start only after that state has been persisted.
// - Teardown runs in reverse order, with the namespace last. is_gone() is true only after teardown has finished.
//
// Emits AllocProgressed after each host response.
#pragma once

#include <cstddef>
#include <map>
#include <optional>
#include <string>
#include <utility>

#include "core/client/calls.hpp"
#include "core/client/network/cni.hpp"
#include "core/client/stored.hpp"

namespace core::client {

class CniHost;

class AllocNetwork {
 public:
  /// `stored` is the value of stored() from before the agent restarted.
  AllocNetwork(Calls& calls, CniHost& cni, std::string alloc_id, const std::optional<StoredNetwork>& stored);

  /// The allocation's parameters for the CNI plugins.
  struct Plan {
    std::string config;  // CNI network configuration; empty for loopback only
    std::string bridge;  // the bridge that needs iptables rules on the host, or empty
    std::string subnet;
    std::string subnet_ipv6;
    boost::json::array port_mappings;
    std::map<std::string, std::string> args;
    bool is_held = false;     // a driver's process owns the namespace (Driver::hold_network)
    std::string name_server;  // if set, overrides the name servers from the plugins
  };
  /// Creates the network. Does nothing if it exists or is being created.
  void make(Turn& turn, const Plan& plan);
  /// Starts tearing the network down.
  void remove(Turn& turn);
  /// Call when the state as of the last mark_saved() has been written to disk.
  void persisted(Turn& turn);
  void wake(Turn& turn);
  /// These functions return true once for each request that a driver hold or release the namespace.
  bool take_hold() { return std::exchange(hold_, false); }
  bool take_release() { return std::exchange(release_, false); }
  void held(Turn& turn, const drivers::NetworkHeld& held);
  /// Marks a network that is up as broken. It is recreated once no task uses it.
  void lose(Turn& turn, const std::string& why);
  Instant deadline() const { return retry_at_; }

  bool is_up() const { return phase_ == Phase::up; }
  /// True after an agent restart, until held() reports whether the driver process that owns the namespace is alive.
  bool awaits_holder() const { return awaits_holder_; }
  bool is_gone() const { return phase_ == Phase::none; }
  /// True if stored() has changed and must be persisted.
  bool has_changes() const { return changed_; }
  void mark_saved() { changed_ = false; }
  std::optional<StoredNetwork> stored() const;
  /// Returns and clears the setup error after the last attempt has failed.
  std::optional<std::string> take_failure() { return std::exchange(failure_, std::nullopt); }
  const std::string& path() const { return attachment_.network_namespace; }
  /// Returns the status of a network that is up, or nullopt if it has no address.
  std::optional<model::AllocNetworkStatus> status() const;

 private:
  enum class Phase {
    none,
    recording,  // persisting the intent to create the network
    making,     // creating the namespace
    holding,    // a driver is creating a namespace to replace the client's empty one
    joining,
    allowing,  // adding rules that allow traffic to the bridge
    adding,    // running CNI ADD for each plugin
    up,
    closing,   // persisting the intent to remove the network
    left,      // broken, or left incomplete by a previous agent process
    listing,   // listing iptables rules after a failure
    purging,   // deleting leftover iptables rules
    deleting,  // running CNI DEL for each plugin
    pausing,   // waiting to retry the teardown
    unmaking,  // removing the namespace
    resting,   // waiting to retry the setup
  };

  void begin(Turn& turn);
  void fill(Turn& turn);
  void add_next(Turn& turn);
  void namespace_made(Turn& turn, const world::NetworkNamespaceMade& made);
  void program_ran(Turn& turn, const world::ProgramRan& ran);
  void added(Turn& turn, const world::ProgramRan& ran);
  void failed(Turn& turn, std::string why);
  void begin_removal(Turn& turn);
  void listed(Turn& turn, const world::ProgramRan& ran);
  void delete_next(Turn& turn);
  void removal_failed(std::string why);
  /// Schedules a retry of a failed teardown. Returns false if no attempts are left.
  bool pause_removal(const Turn& turn);
  void unmake(Turn& turn);
  void unmade(Turn& turn, const std::string& error);
  void run(Turn& turn, world::RunProgram program, Phase phase);
  void log(Turn& turn, world::LogLevel level, std::string message, const std::string& error) const;

  CniHost& cni_;
  Calls::Owner calls_;  // at most one call is pending
  std::string alloc_id_;
  Phase phase_ = Phase::none;
  bool wanted_ = false;
  Plan plan_;
  std::string config_;  // the configuration that the existing network was created with
  CniNetwork network_;  // the parsed form of config_
  CniAttachment attachment_;
  std::size_t plugin_ = 0;  // index of the next plugin during setup, or the current plugin during teardown
  bool is_clean_ = true;    // no call failed or was interrupted, so CNI DEL is enough to clean up
  int removals_ = 0;        // consecutive teardown attempts
  std::string removal_error_;
  int tries_ = 0;  // setup attempts
  std::string first_error_;
  std::optional<std::string> failure_;
  bool changed_ = false;
  bool hold_ = false;
  bool awaits_holder_ = false;
  bool release_ = false;
  Instant retry_at_ = Instant::never();
};

}  // namespace core::client
