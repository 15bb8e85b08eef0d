// The cluster of a scenario: real agents, configured as the daemon configures its own, on nodes of a world.
// Servers are the nodes 0 .. servers-1, named server-1 and so on, at 10.0.0.1, spares the last of them; clients follow,
// at 10.1.0.1. A client that shares its agent with a server has that server's number.
#pragma once

#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "core/agent/agent.hpp"
#include "core/server/consensus/pure_results.hpp"
#include "io-sim/world.hpp"
#include "simulator/scenario/scenario.hpp"
#include "simulator/worlds/cluster/topology.hpp"

namespace simulator {

using io_sim::NodeId;
using io_sim::TrueTime;

class ManagedMachines;

class Cluster {
 public:
  /// Draws what the scenario leaves to chance, and adds the nodes to the world, all switched off. With `remembers` its
  /// servers share the results of pure functions, which changes nothing in the run.
  Cluster(io_sim::World& world, const Scenario& scenario, const NodeLimit& limit, io_sim::Choices& choices,
          bool remembers = true);

  /// Null unless the cluster is managed.
  ManagedMachines* managed() const { return managed_.get(); }

  /// Null unless it remembers.
  core::server::PureResults* pure_results() const { return pure_results_.get(); }

  /// Switches all nodes but the spares on, each a drawn moment after now.
  void start_all();

  io_sim::World& world() { return world_; }
  const io_sim::World& world() const { return world_; }
  std::size_t servers() const { return servers_; }
  std::size_t clients() const { return clients_.size(); }
  const std::vector<NodeId>& client_nodes() const { return clients_; }
  bool is_client(NodeId node) const { return node >= servers_ || plans_[node].is_client(); }
  std::size_t size() const { return plans_.size(); }
  bool is_server(NodeId node) const { return node < servers_; }
  /// The regions, by number: that of the first server is 0.
  const std::vector<std::string>& regions() const { return regions_; }
  std::size_t region_of(NodeId node) const { return region_of_[node]; }
  /// Its number; of a name that is none, or empty: 0.
  std::size_t region(std::string_view name) const;
  /// What its own agents call a region of the scenario.
  const std::string& region_name(const std::string& region) const;
  const std::string& name(NodeId node) const { return world_.name(node); }
  std::optional<NodeId> find(std::string_view name) const;
  const NodePlan& plan(NodeId node) const { return plans_[node]; }
  /// What operators show: the token by which regions copy from each other may do everything. Empty without ACLs.
  std::string operator_token() const { return plans_.front().config->acl.replication_token; }
  /// Whether the node is of this region, datacenter, rack, class or pool.
  bool is_in(NodeId node, std::string_view place) const;
  /// Lays other settings over those the node's agent has from its next start on.
  void set_settings(NodeId node, const Settings& settings);
  /// Its agent uses the address from its next start on, and so do the configurations of the others.
  void give_new_address(NodeId node);
  /// From its next start on the node is of a release that knows no more than this level; 0: of today's.
  void set_level(NodeId node, std::uint32_t level) { levels_[node] = level; }
  std::uint32_t level(NodeId node) const { return levels_[node]; }

  /// Null while the node is down.
  const core::agent::Agent* agent(NodeId node) const;
  /// Null also if it does not run the current generation of a managed cluster.
  const core::server::Server* server(NodeId node) const;
  /// What a server that is up was started with.
  const core::server::Config& server_config(NodeId node) const { return server_configs_.at(node); }
  /// The server of the region that leads in the highest term, as far as those that are up know.
  std::optional<NodeId> leader(std::size_t region = 0) const;
  bool leads(NodeId node) const { return leader(region_of(node)) == node; }
  /// The leader once it has taken everything up; its state is the region's.
  std::optional<NodeId> established_leader(std::size_t region = 0) const;

  /// Leaves for ever unless it is started again.
  void note_left(NodeId node) { left_[node] = true; }
  void note_started(NodeId node) { left_[node] = removed_.contains(node); }
  /// Leaves a managed cluster for ever, even if it is started again.
  void note_removed(NodeId node) {
    removed_.insert(node);
    note_left(node);
  }
  bool has_left(NodeId node) const { return left_[node]; }
  /// A machine of a managed cluster is outside while it is a copy or a drill, or follows another generation.
  void set_outside(NodeId node, bool is_outside) { outside_[node] = is_outside; }
  bool is_outside(NodeId node) const { return outside_[node]; }
  /// A generated step has emptied the node's disk.
  void note_replaced(NodeId node) { replaced_.insert(node); }
  bool was_replaced(NodeId node) const { return replaced_.contains(node); }

  /// From now on only of these nodes is it asked that they are well. Until then it is asked of all.
  void set_core(const std::vector<NodeId>& nodes);
  bool in_core(NodeId node) const { return core_.empty() || core_[node]; }
  /// Up, a member, and one of those of which it is asked that they are well.
  bool counts(NodeId node) const { return world_.is_up(node) && !has_left(node) && !is_outside(node) && in_core(node); }

  /// Changes the configuration of an agent that is about to start.
  std::function<void(NodeId, core::agent::Config&)> adjust_config;

 private:
  /// Empty if the agent refuses to start.
  std::optional<core::agent::Config> config_of(NodeId node) const;
  void set_clock(NodeId node, io_sim::Stream chance);
  /// With `dns`: the name of a region's servers, and an answer to a lookup of it.
  std::string servers_name(std::size_t region) const;
  io_sim::World::Lookup look_up_servers(std::size_t region);

  io_sim::World& world_;
  const Scenario& scenario_;
  std::vector<NodePlan> plans_;              // by node
  std::vector<std::uint32_t> levels_;        // by node: of its release
  std::vector<core::Duration> start_after_;  // by node
  std::uint64_t append_entries_ = 64;
  std::size_t servers_ = 0;  // spares included
  std::vector<NodeId> clients_;
  std::size_t new_addresses_ = 0;
  std::vector<std::string> regions_;
  std::vector<std::size_t> region_of_;  // by node
  bool join_by_themselves(std::size_t one, std::size_t other) const;

  std::vector<std::vector<std::string>> founders_;  // by region: the addresses of the servers that are no spares
  std::vector<io_sim::Stream> dns_chance_;          // by region
  std::unique_ptr<core::server::PureResults> pure_results_;
  std::map<std::string, NodeId, std::less<>> by_name_;
  std::shared_ptr<ManagedMachines> managed_;
  std::vector<bool> left_;
  std::vector<bool> outside_;
  std::map<NodeId, core::server::Config> server_configs_;
  std::set<NodeId> replaced_;
  std::set<NodeId> removed_;
  std::vector<bool> core_;  // by node; empty: all
};

}  // namespace simulator
