// Distinguishes two agents that share a node ID from one agent that restarted.
//
// Copying a client's data directory makes two machines run the same node's work. Each run of an agent has a number (its
// `life`), so the leader notices when a new run registers. Usually the previous run has ended. It is still alive if it
// echoes a stamp issued after that registration, which a delayed message from a dead agent cannot do.
#pragma once

#include <cstdint>
#include <string>
#include <unordered_map>

#include "core/base/rng.hpp"
#include "core/base/time.hpp"

namespace core::server {

class Twins {
 public:
  explicit Twins(Rng& rng) : rng_(rng) {}

  /// The methods take the caller's run number and, for a heartbeat, the last stamp that it received.
  enum class Verdict { fine, found, second };  // found: a duplicate was just detected, and it is the other agent
  Verdict registers(Instant now, const std::string& node_id, std::uint64_t life);
  Verdict beats(Instant now, const std::string& node_id, std::uint64_t life, std::uint64_t stamp);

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
    std::uint64_t life = 0;  // the run that owns the node
    std::uint64_t second = 0;
    std::uint64_t stamp = 0;  // sent to another run after `life` registered
    Instant settled{};        // by this time a surviving previous run would have sent a heartbeat
  };

  Rng& rng_;
  std::unordered_map<std::string, Node> nodes_;  // never iterated
};

}  // namespace core::server
