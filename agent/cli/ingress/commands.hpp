// `nomad ingress`: HTTPS by host name, through a packaged job. core/server/leader/ingress is the servers' part.
#pragma once

#include <span>

#include "agent/cli/call.hpp"

namespace agent::cli::ingress {

std::span<const Command> ingress_family();

}  // namespace agent::cli::ingress
