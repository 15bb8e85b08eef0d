// The file that describes a namespace: `name = "web"`, and blocks for what its jobs may do.
#pragma once

#include <expected>
#include <string>

#include "agent/cli/json.hpp"

namespace agent::cli {

/// HCL (or HCL's JSON form, when it begins with a brace) to what the API takes. `path` is for messages.
std::expected<Json, std::string> read_namespace_file(std::string bytes, const std::string& path);

}  // namespace agent::cli
