// The machines of a managed cluster: their files, their machine IDs, and the service manager that runs their agents.
//
// An agent starts with nothing but the files on its disk, and the daemon's own code decides what they mean. The service
// manager starts an agent again two seconds after it has failed or refused to start.
#pragma once

#include "core/server/founding/founding.hpp"
#include "core/trust/start.hpp"
#include "simulator/worlds/cluster/cluster.hpp"

namespace simulator {

/// A label of a disk that was copied, and put back later.
inline constexpr const char* put_back_label = "put back";

class ManagedMachines final : public io_sim::Watcher {
 public:
  using Generation = core::model::ClusterGeneration;

  explicit ManagedMachines(Cluster& cluster);

  /// Completes the settings of an agent that is about to start. Returns its IP address, or nothing if it refuses.
  std::optional<std::string> prepare_start(NodeId node, agent::config::AgentConfig& config);
  void handled(NodeId node, TrueTime at, const core::world::Event& event, const core::world::Effects& effects) override;
  /// Whether its agent runs, or only the agent itself is the reason why not.
  bool is_in_service(NodeId node) const;

  /// In the order in which operators have begun them, without drills. The last one is the current generation.
  const std::vector<Generation>& generations() const { return generations_; }
  /// Whether this server of the node has the current generation's state, or none yet.
  bool is_current(NodeId node, const core::server::Server& server) const;

  std::optional<std::string> file(NodeId node, const std::string& folder, const std::string& name) const;
  std::optional<core::trust::Credentials> credentials(NodeId node) const;
  bool is_superseded(NodeId node) const;
  bool is_marked_as_copy(NodeId node) const;
  /// Whether its server has found that it has lost acknowledged entries, and refuses to start.
  bool is_marked_as_older(NodeId node) const;
  /// Whether the files on its disk were made for another machine.
  bool is_copy(NodeId node) const;
  /// Whether a copy of its disk, with its machine ID, was started while that could not reach it. Either may win.
  bool had_twin(NodeId node) const;
  void set_had_twin(NodeId node, bool had);
  /// Whether that copy still exists.
  bool has_twin(NodeId node) const;
  bool is_drill(NodeId node) const;
  /// Whether its server has not followed a leader since its address changed.
  bool has_moved(NodeId node) const;
  void note_followed(NodeId node);
  /// Returns the ID of the key that answers `from` at the address, or "".
  std::string key_at(NodeId from, const core::Address& address) const;
  /// The machine at the address, if packets pass in both directions.
  std::optional<NodeId> reached(NodeId from, const core::Address& address) const;

  // What the commands of `nomad cluster` write. The caller stops and starts the agent.

  /// The machine's private key, which is created if there is none.
  std::string key(NodeId node);
  void store_joined(NodeId node, const core::trust::Credentials& credentials, const std::string& gossip_key);
  void store_founded(NodeId node, const core::server::Founded& founded, bool is_drill);
  void remove_folders(NodeId node, const std::vector<std::string>& folders);
  void reset(NodeId node);
  void change_machine_id(NodeId node);

 private:
  std::map<std::string, std::string>& labels(NodeId node) const { return cluster_.world().disk(node).labels; }
  core::trust::MachineFacts facts_of(NodeId node);
  void write(NodeId node, const std::vector<core::world::DiskOp>& ops);
  void restart_later(NodeId node, std::uint64_t life);

  Cluster& cluster_;
  std::vector<Generation> generations_;
  std::vector<std::uint64_t> failed_;  // by node: World::life() after its agent last failed
  std::uint64_t serial_ = 0;           // makes keys and machine IDs differ
};

}  // namespace simulator
