// The simulator's copy of a captured region: the machines to start and the state rows to restore.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "simulator/scenario/scenario.hpp"
#include "simulator/tools/rehearse/capture.hpp"
#include "simulator/tools/rehearse/data.hpp"
#include "simulator/tools/rehearse/nomad_rules.hpp"
#include "simulator/tools/rehearse/stand_ins.hpp"
#include "simulator/tools/rehearse/task_times.hpp"

namespace simulator::rehearse {

/// A simulated server or client. Nodes that are down or disconnected have a row, but no agent.
struct Member {
  std::string name;  // the real name, made unique within the simulation
  std::string machine;
  std::string datacenter;
  std::shared_ptr<const model::Node> node;  // null for a server
  bool alive = true;
  bool leads = false;
};

/// Whether one is a server and the other a client on its machine. Two clients count as separate machines.
inline bool share_a_machine(const Member& one, const Member& other) {
  return (one.node == nullptr) != (other.node == nullptr) && one.machine == other.machine;
}

/// Whether the two are one agent, whose gossip name is its node's name and its region.
inline bool are_one_agent(const Member& server, const Member& client) {
  return server.alive && client.node != nullptr && share_a_machine(server, client) &&
         server.name.starts_with(client.name + '.');
}

struct Replica {
  /// `rack_key` is the node metadata key that holds the rack name. A copy without `reads_variables` runs faster, and
  /// suits every story that writes no variable.
  Replica(const Capture& capture, const std::string& rack_key, bool reads_variables = true);

  ClusterPlan cluster;
  std::vector<Member> members;            // servers first; Cluster::find() gives each one's node by its name
  std::vector<core::state::Record> rows;  // in snapshot order, without the header
  std::uint64_t index = 1;                // upper bound of the rows' indexes
  core::WallTime taken;
  JobStandIns stand_ins;
  TaskTimes times;
  std::map<GroupKey, std::int32_t> running;       // service and system allocations that serve in the real cluster
  std::map<std::string, core::WallTime> started;  // start times of unfinished batch allocations, by ID
  std::size_t live_allocs = 0;
  std::set<std::string> failing;            // IDs of the running allocations whose checks do not pass
  std::set<GroupKey> failing_without_port;  // groups of those that cannot have a stand-in check
  std::map<GroupKey, std::set<LocalData>> data;
  std::map<std::string, model::Namespace> namespaces;  // the real ones; those in `rows` allow the stand-ins' driver
  Duration settling_time{};                            // until the restarts that the copy's own start causes are over
  std::optional<std::set<std::pair<std::string, std::string>>> variable_paths;  // as in the Capture
  std::vector<std::string> risks;
  std::vector<std::string> doubts;
  std::set<GroupKey> unsettled;  // see unsettled_groups()
  NomadRules nomad;
  std::set<std::string> known_configs;  // config_text_of() the running tasks of external drivers
  bool knows_heartbeats = true;
};

/// Returns a new node with the hardware, attributes and metadata of `like`. The node is ineligible until the warm-up
/// ends.
model::Node node_like(const model::Node& like, std::size_t number);

/// Returns a task's driver and its `config`, as a text that is equal for equal tasks.
std::string config_text_of(const model::Task& task);

inline bool is_batch(std::string_view job_type) { return job_type == "batch" || job_type == "sysbatch"; }

}  // namespace simulator::rehearse
