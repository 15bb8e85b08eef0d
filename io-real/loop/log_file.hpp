// The log file and its rotation (agent-config.md §3: log_file, log_rotate_*).
#pragma once

#include <cstddef>
#include <cstdint>
#include <cstdio>
#include <expected>
#include <memory>
#include <string>
#include <string_view>

#include "core/base/time.hpp"

namespace io_real::loop {

struct LogFileConfig {
  std::string path;  // a folder (with '/' at its end): nomad.log in it
  core::Duration rotate_after = std::chrono::hours(24);
  std::uint64_t rotate_bytes = 0;  // 0: by age only
  std::size_t keep_files = 0;      // rotated ones; 0: all
  unsigned mode = 0640;
  bool waits_for_reader = true;  // of a named pipe; otherwise one without a reader cannot be opened

  std::string current_file() const { return path.ends_with('/') ? path + "nomad.log" : path; }
};

/// Appends lines; a full or old file is renamed to nomad-<unix nanoseconds>.log and a new one begun. Lines go to the
/// file that has the path at that time, so another program may move, replace or empty it. A pipe, a device and the
/// agent's own output are not rotated.
class LogFile {
 public:
  /// The error is a sentence for the operator.
  static std::expected<std::unique_ptr<LogFile>, std::string> open(LogFileConfig config);

  void write(core::WallTime at, std::string_view line);
  void flush();
  /// Makes the lines and the name of the file durable. Returns 0, or the errno of any failure since it was opened.
  /// A pipe or a device only gets the lines.
  int sync();

 private:
  explicit LogFile(LogFileConfig config) : config_(std::move(config)) {}
  bool reopen();
  /// Closes the file if the path does not lead to it any more.
  void follow_path();
  void rotate(core::WallTime at);
  void prune();

  LogFileConfig config_;
  std::string stem_;       // "/var/log/nomad"
  std::string extension_;  // ".log"
  std::unique_ptr<std::FILE, int (*)(std::FILE*)> file_{nullptr, &std::fclose};
  core::WallTime begun_;  // when the file was created, or got its first line
  bool is_regular_ = false;
  bool is_rotated_ = false;
  bool is_name_synced_ = false;
  std::uint64_t bytes_ = 0;
};

}  // namespace io_real::loop
