// The user's terminal, and the escape sequence that closes an interactive session.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

namespace agent::cli {

struct TerminalSize {
  std::uint16_t rows = 0;
  std::uint16_t columns = 0;
  friend bool operator==(const TerminalSize&, const TerminalSize&) = default;
};

class Terminal {
 public:
  virtual ~Terminal() = default;
  /// Switches to raw mode until restore(), so that every key, including ^C, is passed to the reader.
  virtual void make_raw() = 0;
  virtual void restore() = 0;
  virtual TerminalSize size() const = 0;
};

/// Detects escape sequences at the beginning of a line: "~." ends the session, and "~~" sends a single "~".
class EscapeFilter {
 public:
  /// An `escape` of 0 disables the filter.
  explicit EscapeFilter(char escape) : escape_(escape) {}
  /// Returns the input to forward to the command. `ended()` reports whether the user typed the escape sequence.
  std::string take(std::string_view input);
  bool ended() const { return ended_; }

 private:
  char escape_;
  bool begins_line_ = true;
  bool escaped_ = false;
  bool ended_ = false;
};

}  // namespace agent::cli
