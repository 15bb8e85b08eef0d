// How far the output of a container has come into its task's log files. It stands in a file of its own beside the
// task's record, whose lock says that a process is at work on it.
//
// After a kill at any moment, its numbers and the sizes of the log files together say to the byte what is written: the
// journal is written behind the files, and what they have grown by since is known from their sizes.
#pragma once

#include <array>
#include <cstdint>
#include <filesystem>
#include <optional>
#include <string>

#include "core/world/host.hpp"
#include "io-real/host/system/fd.hpp"

namespace io_real::engine {

/// Of one of the two outputs.
struct Progress {
  std::string at;              // the engine's time of the last piece written: "2024-05-01T10:00:00.000000001Z"
  std::uint64_t bytes_at = 0;  // written of all pieces of that time
  std::uint64_t file = 0;      // the newest log file's number
  std::uint64_t file_bytes = 0;
  friend bool operator==(const Progress&, const Progress&) = default;
};

struct Journal {
  std::string container;
  std::int64_t pid = 0;  // who writes it
  std::uint64_t start_ticks = 0;
  bool done = false;  // all there was has been written
  std::string error;  // why there will be no more, though it is not all
  std::array<Progress, 2> outputs;
  friend bool operator==(const Journal&, const Journal&) = default;
};

std::filesystem::path journal_path(const std::filesystem::path& state_dir, const core::world::TaskKey& key);

/// Nothing when there is none, or none that can be read.
std::optional<Journal> read_journal(const std::filesystem::path& path);
std::optional<Journal> parse_journal(const std::string& text);
/// Always of one length, so that one write replaces what is there.
std::string format_journal(const Journal& journal);
bool write_journal(const host::Fd& file, const Journal& journal);

}  // namespace io_real::engine
