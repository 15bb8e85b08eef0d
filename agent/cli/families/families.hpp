// Declares the command table of each command family. To add a command, add a row to its family's table and implement
// the command in a separate file.
#pragma once

#include <span>
#include <string_view>

#include "agent/cli/call.hpp"

namespace agent::cli {

inline constexpr std::string_view options = "[options]";

constexpr Command family(std::string_view name, std::string_view synopsis) {
  return {.name = name, .arguments = "<subcommand> [options] [args]", .synopsis = synopsis};
}

std::span<const Command> acl_family();
std::span<const Command> agent_family();
std::span<const Command> alloc_family();
std::span<const Command> connection_family();
std::span<const Command> deployment_family();
std::span<const Command> enterprise_family();
std::span<const Command> eval_family();
std::span<const Command> general_family();
std::span<const Command> job_family();
std::span<const Command> namespace_family();
std::span<const Command> node_family();
std::span<const Command> operator_family();
std::span<const Command> queue_family();
std::span<const Command> scaling_family();
std::span<const Command> server_family();
std::span<const Command> service_family();
std::span<const Command> setup_family();
std::span<const Command> system_family();
std::span<const Command> tls_family();
std::span<const Command> var_family();

}  // namespace agent::cli
