// The terminal that an operator sits at, and the escape by which he leaves a command that has taken it over.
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
  /// Every key goes to whoever reads, ^C too, until restore().
  virtual void make_raw() = 0;
  virtual void restore() = 0;
  virtual TerminalSize size() const = 0;
};

/// Looks for the escape character and a dot at the beginning of a line: "~." ends the session, "~~" is one "~".
class EscapeFilter {
 public:
  /// `escape` 0: nothing is looked for.
  explicit EscapeFilter(char escape) : escape_(escape) {}
  /// What of the input is for the command. `ended()` says whether the operator wants to leave.
  std::string take(std::string_view input);
  bool ended() const { return ended_; }

 private:
  char escape_;
  bool begins_line_ = true;
  bool escaped_ = false;
  bool ended_ = false;
};

}  // namespace agent::cli
