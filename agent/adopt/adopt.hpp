// `nomad operator migrate adopt` takes a machine over from HashiCorp's Nomad, or gives it back. core/adoption decides.
#pragma once

#include <span>
#include <string>

#include "agent/cli/streams.hpp"

namespace agent::adopt {

/// `arguments` are those of the program.
bool is_command(std::span<const std::string> arguments);
/// Returns the exit code.
int run(std::span<const std::string> arguments, cli::Streams& io);

}  // namespace agent::adopt
