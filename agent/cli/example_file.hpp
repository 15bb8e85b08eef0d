// Writes the example files of the `init` commands.
#pragma once

#include <string>
#include <string_view>

#include "agent/cli/call.hpp"

namespace agent::cli {

/// Creates the file, which must not exist. Unless `quiet` is set, prints "Example WHAT written to PATH". Returns the
/// exit code.
int write_example(Call& call, std::string_view what, const std::string& path, std::string_view bytes,
                  bool quiet = false);

/// Describes an `init` command that writes an example specification, by default to STEM.hcl or STEM.json.
struct ExampleSpecification {
  std::string_view what;  // name used in the success message, such as "variable specification"
  std::string stem;
  std::string hcl, json;
};
int init_specification(Call& call, const ExampleSpecification& example);

}  // namespace agent::cli
