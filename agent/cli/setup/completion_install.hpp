// `nomad -autocomplete-install`: completion for the shells that an operator has.
#pragma once

#include "agent/cli/streams.hpp"

namespace agent::cli {

/// Adds the lines that make bash, zsh and fish ask this program what can follow, each to its own configuration, or
/// takes them away. Lines that HashiCorp's Nomad has added count as the same. The exit code.
int install_completion(Streams& io);
int uninstall_completion(Streams& io);

}  // namespace agent::cli
