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
#include <variant>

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
  Instant deadline() const;

  bool is_up() const { return is<Up>(); }
  /// True after an agent restart, until held() reports whether the driver process that owns the namespace is alive.
  bool awaits_holder() const { return awaits_holder_; }
  bool is_gone() const { return is<Absent>(); }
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
  struct Absent {};
  struct Resting {
    Instant until;
  };  // before another attempt to create the network
  struct Recording {};  // persisting the intent to create the network
  struct Creating {};   // a host call is open, whose continuation is the next step
  struct Holding {};    // a driver is creating a namespace to replace the client's empty one
  struct Up {};
  struct Closing {};  // persisting the intent to remove the network
  struct Broken {};   // lost, or left incomplete by a previous agent process
  struct Removing {
    int attempt = 1;
    std::string error{};  // the first one of this attempt
    Instant retry_at = Instant::never();
  };
  template <class State>
  bool is() const {
    return std::holds_alternative<State>(state_);
  }

  void begin(Turn& turn);
  void fill(Turn& turn);
  void add(Turn& turn, std::size_t plugin);
  void failed(Turn& turn, std::string why);
  void begin_removal(Turn& turn, int attempt = 1);
  void delete_below(Turn& turn, std::size_t plugin);
  void removal_failed(std::string why);
  /// Schedules a retry of a failed teardown. Logs `message` and returns false if no attempts are left.
  bool retries_removal(Turn& turn, const std::string& error, const char* message);
  void unmade(Turn& turn, const std::string& error);
  template <class Answer, class Effect, class Then>
  void ask(Turn& turn, Effect effect, const std::string& what, Then then);
  void run(Turn& turn, world::RunProgram program, std::function<void(Turn&, const world::ProgramRan&)> then);
  void log(Turn& turn, world::LogLevel level, std::string message, const std::string& error) const;

  CniHost& cni_;
  Calls::Owner calls_;  // at most one call is pending
  std::string alloc_id_;
  std::variant<Absent, Resting, Recording, Creating, Holding, Up, Closing, Broken, Removing> state_;
  bool wanted_ = false;
  Plan plan_;
  std::string config_;  // the configuration that the existing network was created with
  CniNetwork network_;  // the parsed form of config_
  CniAttachment attachment_;
  bool is_clean_ = true;  // no call failed or was interrupted, so CNI DEL is enough to clean up
  int tries_ = 0;         // setup attempts
  std::string first_error_;
  std::optional<std::string> failure_;
  bool changed_ = false;
  bool hold_ = false;
  bool awaits_holder_ = false;
  bool release_ = false;
};

}  // namespace core::client
