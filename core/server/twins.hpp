// Two agents under one node's ids, told from one that was started again.
//
// A client's folder that was copied makes two machines one node, with the same work twice. Each life of an agent has a
// number, so that the leader sees another register; mostly the one before has ended. It has not if it repeats what it
// was told after that: the last words of a dead one may come late, but they answer nothing new.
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

  /// Each is told who speaks and, with a heartbeat, the stamp it was last told.
  enum class Verdict { fine, found, second };  // found: of two that live the other is the second, as of now
  Verdict registers(Instant now, const std::string& node_id, std::uint64_t life);
  Verdict beats(Instant now, const std::string& node_id, std::uint64_t life, std::uint64_t stamp);

  /// What to tell whoever speaks for the node.
  struct Asks {
    std::uint64_t stamp = 0;
    bool soon = false;  // it should be heard of again before long
  };
  Asks asks(Instant now, const std::string& node_id) const;

  void forget(const std::string& node_id) { nodes_.erase(node_id); }
  void forget_all() { nodes_.clear(); }

 private:
  struct Node {
    std::uint64_t life = 0;  // whose node it is
    std::uint64_t second = 0;
    std::uint64_t stamp = 0;  // told since `life` registered, to another one
    Instant settled{};        // if the life before were there, it would have been heard by then
  };

  Rng& rng_;
  std::unordered_map<std::string, Node> nodes_;  // looked up, never walked
};

}  // namespace core::server
