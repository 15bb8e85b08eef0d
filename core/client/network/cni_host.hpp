// Detects the host's CNI plugins, iptables and configured CNI networks, and adds them to the node. Emits
// CniPluginsDetected after the first plugin probe.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/client/calls.hpp"
#include "core/client/network/cni.hpp"
#include "core/client/node/local_node.hpp"

namespace core::client {

class CniHost {
 public:
  CniHost(const Config& config, Calls& calls, LocalNode& node);

  /// The CNI configuration directories that the first fingerprint must read.
  std::vector<std::string> folders() const;
  using Hooks = parts::Hooks<HostKnown, ClientStarted, LookAtHostAgain, parts::Timer>;
  void wake(Turn& turn);
  Instant deadline() const { return retry_at_; }
  void on(Turn& turn, const HostKnown& known);
  void on(Turn& turn, const ClientStarted&);
  /// Detects plugins and networks again. The agent sends this event on each reload.
  void on(Turn& turn, const LookAtHostAgain&);

  /// True once the plugin probe has finished. No network is created or removed before that.
  bool judged() const { return is_detected_; }

  /// Returns the path of a plugin, or "" if it is not installed.
  std::string plugin(const std::string& type) const;
  /// The search path that plugins use to find other plugins.
  std::string search_path() const;
  /// The PATH for programs that run on this host.
  const std::string& program_path() const { return program_path_; }
  /// Returns the CNI configuration for a network mode such as "bridge" or "cni/lan". Returns "" for a loopback-only
  /// network, and nullopt if the network does not exist.
  std::optional<std::string> network(std::string_view mode) const;
  /// True if the node supports the network mode. "bridge" requires can_bridge(), and "cni/NAME" requires a
  /// configuration with that name. Always false for "none".
  bool offers(std::string_view mode) const {
    return network(mode) && (mode == "bridge" ? can_bridge() : mode != "none");
  }
  /// True if CNI CHECK can be trusted. Before version 1.3.0, the reference plugins report errors for healthy networks.
  bool can_check() const;
  const BridgeSettings& bridge() const { return bridge_; }
  /// True if port mappings bind to a specific host address, as they do when `host_network` blocks are configured.
  bool maps_by_address() const { return maps_by_address_; }

  /// Returns true if the allocation may create its network now. Setting up the first network also creates shared
  /// resources such as the bridge, so other allocations must wait for it. A caller that gets true must report the
  /// outcome with made().
  bool may_make(const std::string& alloc_id);
  void made(const std::string& alloc_id, bool is_whole);

 private:
  world::Probe plugin_probe() const;
  void read_networks(Turn& turn, const world::HostFingerprinted& host);
  void probe(Turn& turn, bool with_networks);
  std::string read_plugins(const world::ProbeResult& result);
  void describe(model::Node& node) const;
  bool can_bridge() const;

  LocalNode& node_;
  Calls::Owner calls_;
  std::vector<std::string> plugin_folders_;
  std::string network_folder_;
  BridgeSettings bridge_;
  bool maps_by_address_ = false;
  bool is_root_ = false;
  bool is_detected_ = false;
  Instant retry_at_ = Instant::never();  // of a probe that was incomplete
  Duration pause_{};
  bool has_iptables_ = false;
  std::string program_path_;
  std::string first_;  // the allocation that is currently creating the first network
  bool has_made_one_ = false;
  std::map<std::string, std::string> networks_;  // configuration file contents by network name
  struct Plugin {
    std::string path;
    std::string version;
  };
  std::map<std::string, Plugin> plugins_;
};

}  // namespace core::client
