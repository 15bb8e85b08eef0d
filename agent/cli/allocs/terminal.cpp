#include "agent/cli/allocs/terminal.hpp"

namespace agent::cli {

std::string EscapeFilter::take(std::string_view input) {
  std::string out;
  for (const char c : input) {
    if (ended_) break;
    if (escaped_) {
      escaped_ = false;
      if (c == '.') {
        ended_ = true;
        break;
      }
      out += escape_;
      if (c == escape_) {
        begins_line_ = false;
        continue;
      }
    } else if (begins_line_ && escape_ != 0 && c == escape_) {
      escaped_ = true;
      continue;
    }
    out += c;
    begins_line_ = c == '\r' || c == '\n';
  }
  return out;
}

}  // namespace agent::cli
