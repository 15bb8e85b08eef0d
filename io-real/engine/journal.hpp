// Records how much of a container's output has been written to the log files. The journal is stored next to the task's
// record, and a running collector holds its lock.
//
// The exact position can be recovered even if the collector is killed. The journal is updated after the log files, so
// their sizes show how much was written since the last journal update.
#pragma once

#include <array>
#include <cstdint>
#include <filesystem>
#include <optional>
#include <string>

#include "core/world/host.hpp"
#include "io-real/host/system/fd.hpp"

namespace io_real::engine {

/// The position in stdout or stderr.
struct Progress {
  std::string at;              // timestamp of the last message written: "2024-05-01T10:00:00.000000001Z"
  std::uint64_t bytes_at = 0;  // bytes already written from messages with that timestamp
  std::uint64_t file = 0;      // the newest log file's number
  std::uint64_t file_bytes = 0;
  friend bool operator==(const Progress&, const Progress&) = default;
};

struct Journal {
  std::string container;
  std::int64_t pid = 0;  // the collector's process ID
  std::uint64_t start_ticks = 0;
  bool done = false;  // collection has finished, possibly with an error
  std::string error;  // set if collection stopped early
  std::array<Progress, 2> outputs;
  friend bool operator==(const Journal&, const Journal&) = default;
};

std::filesystem::path journal_path(const std::filesystem::path& state_dir, const core::world::TaskKey& key);

/// Returns nullopt if the journal is missing or unreadable.
std::optional<Journal> read_journal(const std::filesystem::path& path);
std::optional<Journal> parse_journal(const std::string& text);
/// The result has a fixed length, so a single write replaces the previous contents.
std::string format_journal(const Journal& journal);
bool write_journal(const host::Fd& file, const Journal& journal);

}  // namespace io_real::engine
