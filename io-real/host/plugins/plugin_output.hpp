// Reads what a plugin prints: go-plugin's handshake on stdout, and log lines on stderr. No I/O happens here.
#pragma once

#include <cstddef>
#include <cstdint>
#include <expected>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/time.hpp"
#include "core/world/plugin.hpp"
#include "io-real/host/plugins/allowance.hpp"

namespace io_real::host {

/// Reads the first line, `1|2|unix|PATH|grpc|`.
class HandshakeReader {
 public:
  static constexpr std::size_t max_line_bytes = 4096;

  /// Returns the socket's path or an error once the line is complete or too long. Do not call it again after that.
  std::optional<std::expected<std::string, std::string>> read(std::string_view bytes);

 private:
  std::string line_;
};

/// Splits the log into lines. Long lines are truncated, and lines beyond the rate limit are only counted.
class PluginLogReader {
 public:
  static constexpr std::size_t max_line_bytes = 16 << 10;
  /// A line pays one token, and one for each 512 bytes.
  static constexpr std::int64_t line_burst = 1000;
  static constexpr std::int64_t lines_per_second = 100;

  void read(std::string_view bytes, core::Instant now);
  /// Treats an incomplete last line as complete.
  void end(core::Instant now);
  /// Returns the new lines, without `plugin`. Dropped lines are reported at most once a second, and after `end`.
  std::optional<core::world::PluginLogged> take(core::Instant now);

 private:
  void end_line(core::Instant now);

  std::string line_;
  bool is_skipping_ = false;  // the rest of a line that was too long
  Allowance allowance_{line_burst, lines_per_second};
  std::vector<std::string> lines_;
  std::uint64_t dropped_ = 0;
  core::Instant next_report_{};
};

}  // namespace io_real::host
