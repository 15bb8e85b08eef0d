// Extracts the last lines of a file or log.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

namespace agent::cli {

inline constexpr std::int64_t default_tail_lines = 10;
inline constexpr std::int64_t max_tail_lines = 1'000'000;
inline constexpr std::int64_t bytes_a_line = 120;  // estimated line length for converting -n to an offset, as in Nomad

std::string last_lines(std::string_view bytes, std::int64_t count);

}  // namespace agent::cli
