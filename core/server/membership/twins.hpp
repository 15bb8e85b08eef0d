// Distinguishes two agents that share a node ID from one agent that restarted.
//
// Copying a client's data directory makes two machines run the same node's work. Each agent process sends a number
// (`life`) that changes on restart, so the leader notices when a new process registers. Usually the previous process
// has exited. If a heartbeat still arrives from it, the leader replies with a fresh token (`stamp`). Only a live agent
// can echo the token; a delayed message from a dead agent cannot contain it.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <unordered_map>

#include "core/base/rng.hpp"
#include "core/base/time.hpp"

namespace core::server {

class Twins {
 public:
  explicit Twins(Rng& rng) : rng_(rng) {}

  /// In the methods below, `life` identifies the calling agent process, and `stamp` is the last stamp that it received.
  enum class Verdict { fine, found, second };  // the duplicate is the other agent (found) or the caller (second)
  Verdict registers(Instant now, const std::string& node_id, std::uint64_t life);
  Verdict beats(Instant now, const std::string& node_id, std::uint64_t life, std::uint64_t stamp);

  /// Call after registers(). Whether that process has sent a later registration; older releases send the `number` 0.
  bool is_superseded(const std::string& node_id, std::uint64_t number);

  /// Call before registers() if the registration has another address than the node. Returns until when it must wait at
  /// least, because the node's present agent may be alive. If that agent echoes its stamp, the caller is the second.
  std::optional<Instant> contest(Instant now, const std::string& node_id, std::uint64_t life);
  /// The node's agent was told to send its next heartbeat by this time.
  void expect(const std::string& node_id, Instant due);
  /// The node's agent has announced its end.
  void stops(const std::string& node_id);
  bool has_heard(const std::string& node_id) const { return nodes_.contains(node_id); }

  /// The values to send in the reply to the node's agent.
  struct Asks {
    std::uint64_t stamp = 0;
    bool soon = false;  // request an early heartbeat
  };
  Asks asks(Instant now, const std::string& node_id) const;

  void forget(const std::string& node_id) { nodes_.erase(node_id); }
  void forget_all() { nodes_.clear(); }

 private:
  struct Node {
    std::uint64_t life = 0;  // the agent process that owns the node
    std::uint64_t second = 0;
    std::uint64_t registration = 0;  // the highest number that `life` has sent
    std::uint64_t stamp = 0;         // token sent to an earlier process to test whether it is still alive
    Instant settled{};               // a previous process that is still alive sends a heartbeat by this time
    std::uint64_t contender = 0;     // a process at another address that waits for the node
    Instant due{};                   // of the next heartbeat of `life`
    bool has_stopped = false;
  };

  Rng& rng_;
  std::unordered_map<std::string, Node> nodes_;  // never iterated, so its order cannot affect determinism
};

}  // namespace core::server
