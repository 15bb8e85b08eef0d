// Encodes and decodes commands as log entries, compatibly across releases (README.md, "Levels").
//
// A command that uses no newer feature is encoded as in the first release. Other commands use a separate entry kind
// that starts with the level required to read it.
#pragma once

#include <cstddef>
#include <cstdint>
#include <expected>
#include <memory>
#include <string>
#include <vector>

#include "core/raft/types.hpp"
#include "core/state/command.hpp"

namespace core::server {

/// The feature level that all servers in a region support.
struct RegionLevel {
  std::uint32_t level = 0;  // 0 means this release's level
  std::string older;        // comma-separated servers with a lower level: "server-2.global (version 1.6.5)"
  friend bool operator==(const RegionLevel&, const RegionLevel&) = default;
};

/// The origin of a command.
enum class Wish : std::uint8_t {
  of_a_user,   // no field may be dropped: a job, a setting or a restore
  of_a_server  // agent bookkeeping, from which newer fields may be dropped
};

struct EncodedCommand {
  raft::EntryKind kind = raft::EntryKind::command;
  raft::Payload payload;
  std::vector<std::string> left_out;  // fields that older servers do not know
  std::size_t plain_bytes = 0;        // before compression
};

/// Encodes the entry for servers at feature level `known`. On failure, returns the path of the first unsupported field
/// that cannot be omitted, such as "job.task_groups[0].count".
///
/// A large entry is compressed if the log already needs level 4 (`level_in_use`), and a very large one if `known`
/// allows it.
std::expected<EncodedCommand, std::string> encode_command(const state::LogEntry& entry, std::uint32_t known, Wish wish,
                                                          const std::string& version, std::uint32_t level_in_use = 1);

/// Why an entry cannot be applied.
struct Unreadable {
  std::string error;
  bool newer = false;  // the entry needs a newer release and must not be skipped
};
struct DecodedCommand {
  std::shared_ptr<const state::Command> command;
  state::SnapshotLevel level;   // the level that the state requires afterwards; empty if none
  std::size_t plain_bytes = 0;  // without compression
};
/// Decodes a command entry on a server at level `known`.
std::expected<DecodedCommand, Unreadable> decode_command(const raft::Entry& entry, std::uint32_t known = 0);

/// Whether an entry holds a command.
inline bool is_command(const raft::Entry& entry) {
  return entry.kind == raft::EntryKind::command || entry.kind == raft::EntryKind::newer_command;
}

/// Returns the feature level that a server needs to read the entry.
std::uint32_t level_of(const raft::Entry& entry);

/// Returns this release's level, unless `pretended` sets a lower one.
std::uint32_t known_level(std::uint32_t pretended);

/// Returns the error message for data that needs a higher level than `known`.
std::string level_needed(const state::SnapshotLevel& needed, std::uint32_t known);

}  // namespace core::server
