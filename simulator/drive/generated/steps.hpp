// Generates operator actions and node events, one step at a time. Each step is based on the current cluster state, so
// most steps have an effect. For example, only running deployments are promoted, and only absent nodes return.
//
// Steps are plain data. They are executed by the full simulator (../workload/generated.hpp) or the server-only model
// (worlds/leader).
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <variant>
#include <vector>

#include <boost/json/object.hpp>

#include "core/state/state.hpp"
#include "io-sim/plugins/faults.hpp"
#include "simulator/drive/generated/dice.hpp"
#include "simulator/drive/generated/mix.hpp"

namespace simulator::generated {

struct Request {
  std::string method;
  std::string target;
  std::string body{};
};
/// Requests that are sent concurrently.
using Requests = std::vector<Request>;

struct NodeEvent {
  enum class Kind {
    power_loss,
    cut,        // the node is partitioned, and its tasks keep running
    leave,      // the agent leaves gracefully
    back,       // the node returns after power_loss, cut, leave or shut_down
    replace,    // the machine returns as a new node with an empty disk
    shut_down,  // the machine shuts down cleanly and stops its tasks
  };
  Kind kind = Kind::power_loss;
  std::string name;
};
/// The task "main" of an allocation crashes.
struct EndTask {
  std::string alloc_id;
  std::string node_name;
};
/// An allocation fails its checks for a while.
struct CheckOutage {
  std::string alloc_id;
  std::string node_name;
  core::Duration lasts{};
  core::Duration flaps_every{};  // if not zero, the checks fail and pass in turn
};
/// An operator sets or removes a key of a node's metadata.
struct Relabel {
  std::string node_id;
  std::string node_name;
  std::string key;
  std::optional<std::string> value;
};
struct NewLeader {};
/// A device is unhealthy or absent for a while.
struct DeviceOutage {
  std::string node_name;
  std::string vendor;
  std::string id;
  bool vanishes = false;
  core::Duration lasts{};
};
/// A driver or device plugin misbehaves for a while.
struct PluginOutage {
  std::string node_name;
  io_sim::plugins::Fault fault;
  core::Duration lasts{};
};
/// A client's agent is killed and starts again. Its tasks keep running.
struct RestartAgent {
  std::string node_name;
};

struct Step {
  std::string text;  // description shown in the output
  std::variant<std::monostate, Requests, NodeEvent, EndTask, Relabel, NewLeader, CheckOutage, DeviceOutage,
               PluginOutage, RestartAgent>
      action;
};

/// State that the simulated operators keep between steps.
struct Desk {
  std::map<std::string, boost::json::object> files;  // job files, keyed by job ID
  std::set<std::string> away;                        // names of nodes that are down or partitioned
  std::uint64_t locks_taken = 0;
  std::uint64_t power_offs = 0;
  std::uint64_t fruitless_steps = 0;  // steps before the first placement of a generated job
  bool has_placed = false;
};

/// Generates the next step. The step has no action if the cluster has no nodes yet.
Step draw_step(Dice& dice, const Mix& mix, const core::state::State& state, Desk& desk);

}  // namespace simulator::generated
