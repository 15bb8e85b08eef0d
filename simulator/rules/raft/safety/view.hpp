// What Raft's rules see of a server and of the disks, in any world.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "core/describe/hash.hpp"
#include "core/raft/raft.hpp"
#include "simulator/rules/violation.hpp"

namespace simulator::raft_rules {

/// A sentence that says what is wrong, or nothing if the rule holds.
using Wrong = std::optional<std::string>;

/// Rules add up such hashes for Safety::memory().
template <class... Parts>
std::uint64_t hash_of_fact(const Parts&... parts) {
  core::describe::Hasher hasher;
  (hasher.add(parts), ...);
  return hasher.value();
}

/// What each server's disk would hold after a power loss now.
class Disks {
 public:
  struct Summary {
    const core::raft::HardState& hard_state;
    core::raft::Index base;  // the log starts after this index
    core::raft::Index last;
    core::raft::Index snapshot;
    std::uint64_t replacements = 0;  // by an empty disk or an older copy
  };
  virtual ~Disks() = default;
  virtual Summary summary(std::size_t server) const = 0;
  /// Zero if the entry is not in the log.
  virtual core::raft::Term term_at(std::size_t server, core::raft::Index index) const = 0;
  /// Whether the entry is in the log or in a snapshot.
  virtual bool holds(std::size_t server, core::raft::Index index, core::raft::Term term) const = 0;
};

/// A server after an event. The references are valid only during the call.
struct View {
  std::size_t server;  // 0 .. servers-1
  const std::string& name;
  const std::string& id;
  const core::raft::Raft& raft;
  std::uint64_t life;         // changes with each start; never 0
  std::uint64_t disk;         // changes when the disk is replaced
  std::uint64_t applied;      // the last log index that the state machine applied
  std::uint64_t state_index;  // the index that the state machine shows to its users
  bool connection_closed;     // the event was a closed connection
};

}  // namespace simulator::raft_rules
