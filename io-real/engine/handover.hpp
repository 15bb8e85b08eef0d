// Continues the log files of a container that HashiCorp's Nomad has started. `operator migrate adopt` leaves a note
// beside the journal, which the log collector finds.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <filesystem>
#include <functional>
#include <optional>
#include <string>
#include <string_view>

#include "io-real/engine/collect.hpp"
#include "io-real/engine/journal.hpp"

namespace io_real::engine {

struct Handover {
  std::string container;
  std::int64_t since = 0;  // Unix seconds; the files have all output before this time
  /// Podman writes the output to the pipe of Nomad's logmon, and keeps no copy.
  bool has_pipe = false;
  std::int64_t logmon_pid = 0;
  std::uint64_t logmon_start_ticks = 0;
};

std::filesystem::path handover_path(const std::filesystem::path& journal);
std::string format_handover(const Handover& handover);
/// Returns nullopt unless the collector's container was adopted.
std::optional<Handover> read_handover(const CollectSpec& spec);

/// Finds the last message that Nomad has written to each log file. It is the last one that is not newer than the file,
/// and with which the engine's output ends as the file does.
class Overlap {
 public:
  explicit Overlap(const CollectSpec& spec);
  /// Takes the engine's messages in order, with their timestamps. `stream` is 0 for stdout and 1 for stderr.
  void take(std::size_t stream, std::string_view message);
  std::array<Progress, 2> progress() const { return {streams_[0].found, streams_[1].found}; }

 private:
  struct Stream {
    std::string file_tail;
    std::int64_t written_ns = 0;
    std::string output_tail;
    Progress seen;
    Progress found;
  };
  std::array<Stream, 2> streams_;
};

/// Replaces logmon as the reader of the pipe, and copies it to the log files until the container closes it. Calls
/// `on_output` after each write. Returns an error message, or "".
std::string copy_pipe(const CollectSpec& spec, const Handover& handover, const std::function<void()>& on_output);

}  // namespace io_real::engine
