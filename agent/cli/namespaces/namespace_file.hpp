// Parses namespace specification files.
#pragma once

#include <expected>
#include <string>

#include "agent/cli/json.hpp"

namespace agent::cli {

/// Converts HCL (or HCL's JSON form, if it starts with a brace) to the API's JSON. `path` is used in errors.
std::expected<Json, std::string> read_namespace_file(std::string bytes, const std::string& path);

}  // namespace agent::cli
