// Reads the agent's stored log in parts: its log file, or the output of journalctl.
#pragma once

#include <sys/types.h>

#include <expected>
#include <stop_token>
#include <string>

#include "core/world/telemetry.hpp"
#include "io-real/host/system/fd.hpp"

namespace io_real::telemetry {

class LogReader {
 public:
  LogReader() = default;
  LogReader(const LogReader&) = delete;
  LogReader& operator=(const LogReader&) = delete;
  /// Terminates journalctl if it is running.
  ~LogReader();

  /// Call either open_file() or open_journal() once before read().
  std::expected<void, std::string> open_file(const std::string& path);
  std::expected<void, std::string> open_journal(const core::world::InspectProcess& what);

  /// Waits for the next chunk. Returns "" at the end of the log or when `stop` is requested.
  std::expected<std::string, std::string> read(const std::stop_token& stop);

 private:
  host::Fd input_;
  pid_t child_ = 0;
};

}  // namespace io_real::telemetry
