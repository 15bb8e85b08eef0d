// Reads one log of a task in whole lines. It keeps its position, so a later read neither repeats nor skips a line.
#pragma once

#include <cstdint>
#include <expected>
#include <functional>
#include <optional>
#include <stop_token>
#include <string>
#include <string_view>
#include <utility>

#include "agent/cli/api.hpp"

namespace agent::cli {

struct LogFrame {
  using Position = std::pair<std::int64_t, std::int64_t>;  // the number of a log file, and an offset in it
  Position start;
  Position end;
  std::string data;  // empty in a heartbeat
};

/// Reads a log until it ends or `take` returns false. Heartbeats keep a proxy from closing the stream of a quiet task.
std::expected<void, ApiError> read_log_frames(Api& api, const std::string& alloc_id, Query query,
                                              const std::function<bool(const LogFrame&)>& take);

class LogReader {
 public:
  struct Source {
    std::string alloc_id;
    std::string task;
    std::string type;    // "stdout" or "stderr"
    std::string prefix;  // of each printed line
  };
  using Print = std::function<void(std::string_view lines)>;
  using Result = std::expected<void, ApiError>;

  LogReader(Api api, Source source, Print print)
      : api_(std::move(api)), source_(std::move(source)), print_(std::move(print)) {}

  /// Prints the last lines of the log, and moves to its end.
  Result read_tail(std::int64_t lines);
  /// Prints the lines after the position. With `follow`, it returns only when the allocation has ended, or at the first
  /// heartbeat after `stop`.
  Result read_on(bool follow, const std::stop_token& stop);
  /// Prints the last line, if it has no line break.
  void flush();

 private:
  using Position = LogFrame::Position;
  using Frame = LogFrame;

  /// Starts `from_end` bytes before the end of the log, or else at its start. Ends when `take` returns false.
  Result read_frames(std::optional<std::int64_t> from_end, bool follow, const std::function<bool(const Frame&)>& take);
  void print_lines(std::string_view bytes);

  Api api_;
  Source source_;
  Print print_;
  std::optional<Position> position_;  // empty until a byte has been read
  std::string unfinished_;
};

}  // namespace agent::cli
