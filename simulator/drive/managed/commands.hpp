// The commands of `nomad cluster`, on simulated machines. Their decisions are the real ones, from core/server/founding
// and the servers' routes. Only reading, writing and waiting are played here.
#pragma once

#include "simulator/drive/managed/scene.hpp"

namespace simulator {

class ClusterCommands {
 public:
  using Done = std::function<void(bool has_succeeded)>;

  explicit ClusterCommands(ManagedScene& scene) : scene_(scene) {}

  /// Does not start the agent.
  void init(NodeId node, core::Duration certificate_ttl);
  /// Creates a token on a server, and joins with it.
  void join(NodeId node, const Done& done);
  /// `cluster leave -no-drain`.
  void leave(const std::string& name, const Done& done);
  void recover(NodeId node, const Done& done);
  /// With `reinstalls`, the machine has an empty disk.
  void restore(NodeId node, const std::string& archive, bool reinstalls, const Done& done);
  void restore_new_cluster(NodeId node, const std::string& archive);
  void rejoin(NodeId node);
  /// Leaves the machine without an agent until it joins.
  void reset(NodeId node);

  /// The state on the disk of a server. Empty if it has none.
  std::optional<core::state::State> stored_state(NodeId node) const;

  /// Told after a machine has got its files from `join`, `restore` or `recover`, before its agent starts.
  std::function<void(NodeId)> on_stored;

 private:
  using Addresses = std::vector<std::string>;
  using Chains = std::vector<std::string>;
  /// Gets the certificates of the witnesses that run, or nothing if one has a leader.
  using Witnessed = std::function<void(const std::optional<Chains>&)>;

  core::WallTime now_on(NodeId node) const { return scene_.world.clock_reading(node).wall; }
  boost::json::object join_request(NodeId node, const std::string& secret);
  core::server::Founder founder_of(NodeId node);
  void join_at(NodeId node, const std::string& secret, Addresses addresses, const Done& done);
  void remove_member(const std::string& name, std::optional<NodeId> server, TrueTime until, const Done& done);
  std::optional<core::server::Backup> own_backup(NodeId node) const;
  void unless_led(NodeId node, Addresses witnesses, Chains chains, const Witnessed& then);
  bool take_over(NodeId node, core::server::Backup backup, Chains chains, const char* command);

  ManagedScene& scene_;
  std::uint64_t foundings_ = 0;
};

}  // namespace simulator
