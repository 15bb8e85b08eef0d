// nomad-sim schema: the JSON Schema of scenarios, for editors.
#include <cstdio>

#include <fmt/format.h>

#include "simulator/options.hpp"
#include "simulator/scenario/json_schema.hpp"
#include "simulator/scenario/reference.hpp"
#include "simulator/tools/commands/commands.hpp"

namespace simulator::commands {

int schema(const Invocation& invocation) {
  Options options("schema [options]",
                  "Print the JSON Schema (draft 2020-12) of scenario files, for completion and validation in editors.");
  bool tables = false;
  options.flag("--tables", tables, "print the scenario language as Markdown tables instead");
  const auto rest = options.parse(invocation.arguments);
  if (!rest) return refuse("schema", rest.error());
  if (options.help_asked()) {
    fmt::print("{}", options.help());
    return exit_held;
  }
  if (!rest->empty()) return refuse("schema", "takes no arguments");
  fmt::print("{}", tables ? language_reference() : json_schema());
  return exit_held;
}

}  // namespace simulator::commands
