// A captured region as the simulator builds it: the machines to start, and the rows of the state to give them.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "simulator/rehearse/capture.hpp"
#include "simulator/rehearse/stand_ins.hpp"
#include "simulator/rehearse/task_times.hpp"
#include "simulator/scenario/scenario.hpp"

namespace simulator::rehearse {

/// A simulated agent. Nodes that are down or disconnected have a row, but no agent.
struct Member {
  std::string name;  // in the simulator: the real one, made unique
  std::string machine;
  std::string datacenter;
  std::shared_ptr<const model::Node> node;  // null: a server
  bool alive = true;
  bool leads = false;
};

struct Replica {
  /// `rack_key`: the key of a node's metadata that names its rack.
  Replica(const Capture& capture, const std::string& rack_key);

  ClusterPlan cluster;
  std::vector<Member> members;            // by their number in the simulator: servers first
  std::vector<core::state::Record> rows;  // in the order of a snapshot, without its head
  std::uint64_t index = 1;                // no row has a higher one
  core::WallTime taken;
  JobStandIns stand_ins;
  TaskTimes times;
  std::map<GroupKey, std::int32_t> running;       // really, of services, on nodes that are ready
  std::map<std::string, core::WallTime> started;  // of batch allocations that have not ended, by ID
  std::size_t live_allocs = 0;
};

/// A new node with the hardware, attributes and metadata of `like`. It is ineligible until the story begins.
model::Node node_like(const model::Node& like, std::size_t number);

inline bool is_batch(std::string_view job_type) { return job_type == "batch" || job_type == "sysbatch"; }

}  // namespace simulator::rehearse
