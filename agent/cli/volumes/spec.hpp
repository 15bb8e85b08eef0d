// Parses volume specifications written in HCL or JSON.
#pragma once

#include <expected>
#include <string>
#include <string_view>
#include "agent/cli/json.hpp"

namespace agent::cli::volumes {

struct Spec {
  bool is_host = false;  // false for a CSI volume
  Json volume;           // in the API's format
};

/// Parses a volume specification. On failure, returns a complete error message that includes the source position.
std::expected<Spec, std::string> read_spec(std::string bytes, const std::string& path);

std::string_view example_spec(bool is_host, bool json);

}  // namespace agent::cli::volumes
