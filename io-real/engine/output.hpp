// Writes an engine's timestamped `logs` response to log files. It splits frames, strips timestamps and skips output
// that was already written.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <span>
#include <string>
#include <string_view>
#include <utility>

#include "io-real/engine/journal.hpp"
#include "io-real/host/supervisor/rotated_log.hpp"

namespace io_real::engine {

/// A container's stdout or stderr.
class Output {
 public:
  Output(std::string folder, std::string name, host::RotatedLog::Limits limits);

  /// Prepares for a new container, none of whose output has been written yet.
  void begin_new();
  /// Resumes after the saved `progress` and any bytes that were appended to the log files since it was saved. The
  /// engine resends all messages starting at `progress.at`.
  void go_on(const Progress& progress);
  /// Returns true while the engine is still resending output that was already written. During that time the saved
  /// progress remains valid.
  bool catches_up() const { return !known_until_.empty() || skipped_ > 0; }
  /// Accepts a message of the form "2024-05-01T10:00:00.000000001Z text".
  void take(std::string_view message);
  /// Writes buffered output to the files.
  void flush();
  Progress progress() const;

 private:
  std::uint64_t grown_since(const Progress& progress) const;

  std::string folder_;
  std::string name_;
  host::RotatedLog log_;
  Progress progress_;
  std::string unwritten_;
  std::string known_until_;    // while catching up, messages before this timestamp are skipped
  std::uint64_t grown_ = 0;    // bytes written to the files since the progress was saved
  std::uint64_t skipped_ = 0;  // bytes still to skip
};

/// Splits the engine's byte stream into messages.
class Splitter {
 public:
  /// `stream` is 0 for stdout and 1 for stderr.
  using OnMessage = std::function<void(std::size_t stream, std::string_view message)>;

  Splitter(bool tty, OnMessage on_message) : tty_(tty), on_message_(std::move(on_message)) {}
  /// Writes the messages to `outputs`.
  Splitter(bool tty, std::array<Output, 2>& outputs);
  void take(std::string_view bytes);
  /// Call when the response ends. Any remaining unframed data becomes the last message.
  void end();

 private:
  bool take_frame(std::string_view& rest);
  bool take_line(std::string_view& rest);

  bool tty_;
  OnMessage on_message_;
  std::span<Output> outputs_;  // flushed after each part of the stream
  std::string unread_;
};

}  // namespace io_real::engine
