// Parses namespace specification files.
#pragma once

#include <expected>
#include <string>

#include "agent/cli/json.hpp"

namespace agent::cli {

/// Converts a namespace file to the API's JSON. The file is parsed as HCL, or as HCL's JSON syntax if it starts with a
/// brace. `path` is used in error messages.
std::expected<Json, std::string> read_namespace_file(std::string bytes, const std::string& path);

}  // namespace agent::cli
