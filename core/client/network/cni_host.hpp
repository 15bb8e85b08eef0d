// What the host has for networks of allocations: CNI plugins, iptables, and networks that its operator has described.
// It adds them to the node, and tells CniPluginsDetected once the plugins have first answered.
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

  /// The first fingerprint is to read these: their files describe networks.
  std::vector<std::string> folders() const;
  void on(Turn& turn, const HostKnown& known);
  void on(Turn& turn, const ClientStarted&);
  /// The agent sends this at each reload. Plugins and networks are looked for again.
  void on(Turn& turn, const LookAtHostAgain&);

  /// The plugins have answered: before that no network is made or removed.
  bool judged() const { return judged_; }

  /// The file of a plugin; "": it is not there.
  std::string plugin(const std::string& type) const;
  /// Where plugins look for others.
  std::string search_path() const;
  /// With what programs find each other on this host.
  const std::string& program_path() const { return program_path_; }
  /// The description of a group's network ("bridge", "cni/lan"). Nothing: there is none; "": it is an empty one.
  std::optional<std::string> network(std::string_view mode) const;
  /// The plugins for it are there.
  bool offers(std::string_view mode) const {
    return network(mode) && (mode == "bridge" ? can_bridge() : mode != "none");
  }
  /// Before version 1.3.0, the reference plugins find faults in networks that have none.
  bool can_check() const;
  const BridgeSettings& bridge() const { return bridge_; }
  /// Of the host's address too, where it has several with names of their own.
  bool maps_by_address() const { return maps_by_address_; }

  /// What networks share, such as the bridge, is made with the first of them. So that one is made alone: false, as long
  /// as another is. Who was told true says in the end whether it was `made`.
  bool may_make(const std::string& alloc_id);
  void made(const std::string& alloc_id, bool is_whole);

 private:
  world::Probe plugin_probe() const;
  void read_networks(Turn& turn, const world::HostFingerprinted& host);
  void read_plugins(const std::string& output);
  void describe(model::Node& node) const;
  bool can_bridge() const;

  LocalNode& node_;
  Calls::Owner calls_;
  std::vector<std::string> plugin_folders_;
  std::string network_folder_;
  BridgeSettings bridge_;
  bool maps_by_address_ = false;
  bool is_root_ = false;
  bool judged_ = false;
  bool has_iptables_ = false;
  std::string program_path_;
  std::string first_;  // the allocation whose network is the first one, while it is made
  bool has_made_one_ = false;
  std::map<std::string, std::string> networks_;  // by name, as their files have them
  struct Plugin {
    std::string path;
    std::string version;
  };
  std::map<std::string, Plugin> plugins_;
};

}  // namespace core::client
