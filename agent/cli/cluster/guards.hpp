// The restrictions for jobs that the package installs, for machines that have only the single file.
#pragma once

#include "agent/cli/cluster/host.hpp"
#include "agent/config/config.hpp"

namespace agent::cli::cluster {

/// Writes guards.hcl, unless the operator has decided otherwise or tasks from before could break.
Done install_guards(Call& call, const config::AgentConfig& config, const std::string& config_dir);

}  // namespace agent::cli::cluster
