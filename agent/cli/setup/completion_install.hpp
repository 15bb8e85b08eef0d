// Implements `nomad -autocomplete-install` and `nomad -autocomplete-uninstall`.
#pragma once

#include "agent/cli/streams.hpp"

namespace agent::cli {

/// These functions add or remove the completion lines in the bash, zsh and fish configuration files, and return the
/// exit code. They also recognize lines added by HashiCorp's Nomad.
int install_completion(Streams& io);
int uninstall_completion(Streams& io);

}  // namespace agent::cli
