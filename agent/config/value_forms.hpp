// Settings whose text has a form of its own.
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>
#include <vector>

namespace agent::config {

/// "0-3,8" as Linux writes sets of cores: in order, each once. Nothing: it is no such list.
std::optional<std::vector<std::uint16_t>> parse_cores(std::string_view text);

/// "LOCAL0", in any case, as openlog(3) wants it.
std::optional<int> parse_syslog_facility(std::string_view name);

}  // namespace agent::config
