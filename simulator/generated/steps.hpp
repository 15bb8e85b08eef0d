// Draws what operators do, and what happens to nodes, one step at a time. A step is drawn for the cluster as it is, so
// that most steps do something: only a deployment that runs is promoted, only a node that is away returns.
//
// The steps are data. The whole simulator (workload/generated.hpp) and the servers alone (quick/) carry them out.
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
#include "simulator/generated/dice.hpp"
#include "simulator/generated/mix.hpp"

namespace simulator::generated {

struct Request {
  std::string method;
  std::string target;
  std::string body{};
};
/// All are sent at once.
using Requests = std::vector<Request>;

struct NodeEvent {
  enum class Kind {
    power_loss,
    cut,        // from the network; its tasks go on
    leave,      // its agent is told to end gracefully
    back,       // from any of these
    replace,    // it is back as a new node, with an empty disk
    shut_down,  // in good order, with its tasks
  };
  Kind kind = Kind::power_loss;
  std::string name;
};
/// The task "main" of an allocation crashes.
struct EndTask {
  std::string alloc_id;
  std::string node_name;
};
/// An operator sets or removes a key of a node's metadata.
struct Relabel {
  std::string node_id;
  std::string node_name;
  std::string key;
  std::optional<std::string> value;
};
struct NewLeader {};

struct Step {
  std::string text;  // for the story
  std::variant<std::monostate, Requests, NodeEvent, EndTask, Relabel, NewLeader> action;
};

/// What the operators have at hand.
struct Desk {
  std::map<std::string, boost::json::object> files;  // by job
  std::set<std::string> away;                        // names of nodes
  std::uint64_t locks_taken = 0;
  std::uint64_t power_offs = 0;
};

/// A step without an action where the cluster has no node yet.
Step draw_step(Dice& dice, const Mix& mix, const core::state::State& state, Desk& desk);

}  // namespace simulator::generated
