// From the bytes of an engine's `logs` answer, asked for with timestamps, to log files: frames taken apart, times taken
// off, and what had been written before left out.
#pragma once

#include <array>
#include <cstdint>
#include <string>
#include <string_view>

#include "io-real/engine/journal.hpp"
#include "io-real/host/supervisor/rotated_log.hpp"

namespace io_real::engine {

/// One of the two outputs of a container.
class Output {
 public:
  Output(std::string folder, std::string name, host::RotatedLog::Limits limits);

  /// A container's output begins: nothing of it is in the files.
  void begin_new();
  /// It goes on from where `progress`, and what has come into the files since, say.
  /// All from `progress.at` on comes again.
  void go_on(const Progress& progress);
  /// What comes has been written before. Until that is over, the progress that it went on from holds.
  bool catches_up() const { return !known_until_.empty() || skipped_ > 0; }
  /// "2024-05-01T10:00:00.000000001Z text"
  void take(std::string_view message);
  /// What was taken in goes to the files.
  void flush();
  Progress progress() const;

 private:
  std::uint64_t grown_since(const Progress& progress) const;

  std::string folder_;
  std::string name_;
  host::RotatedLog log_;
  Progress progress_;
  std::string unwritten_;
  std::string known_until_;    // while what has been written comes again: what is older than this
  std::uint64_t grown_ = 0;    // bytes written of later times than that
  std::uint64_t skipped_ = 0;  // bytes still to be left out
};

/// Takes the engine's bytes apart into messages.
class Splitter {
 public:
  Splitter(bool tty, std::array<Output, 2>& outputs) : tty_(tty), outputs_(outputs) {}
  void take(std::string_view bytes);
  /// The answer ended; what had come of a message without frames is one.
  void end();

 private:
  bool take_frame(std::string_view& rest);
  bool take_line(std::string_view& rest);

  bool tty_;
  std::array<Output, 2>& outputs_;
  std::string unread_;
};

}  // namespace io_real::engine
