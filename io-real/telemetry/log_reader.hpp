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
  /// Ends journalctl.
  ~LogReader();

  /// Call one of these, once.
  std::expected<void, std::string> open_file(const std::string& path);
  std::expected<void, std::string> open_journal(const core::world::InspectProcess& what);

  /// Waits for the next part. It is empty at the end, and after a stop.
  std::expected<std::string, std::string> read(const std::stop_token& stop);

 private:
  host::Fd input_;
  pid_t child_ = 0;
};

}  // namespace io_real::telemetry
