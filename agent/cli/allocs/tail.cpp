#include "agent/cli/allocs/tail.hpp"

namespace agent::cli {

std::string last_lines(std::string_view bytes, std::int64_t count) {
  auto from = bytes.size();
  if (from > 0 && bytes[from - 1] == '\n') --from;
  while (from > 0) {
    if (bytes[from - 1] == '\n' && --count <= 0) break;
    --from;
  }
  return std::string(bytes.substr(from));
}

}  // namespace agent::cli
