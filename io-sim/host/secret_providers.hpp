// External secret providers on a simulated host. Each host file in `secret_provider_folder` is a provider, and the file
// contains the provider's version. Faults of the "secrets" service apply to fetches.
//
// A provider returns three keys: `password` is the result of provided_password(), `label` is the requested path, and
// `token` is the provider's TOKEN environment variable. Fetching the path "missing" returns an error.
#pragma once

#include <string>
#include <string_view>

#include "core/world/work.hpp"
#include "io-sim/host/agent_link.hpp"
#include "io-sim/host/machinery.hpp"

namespace io_sim {

inline constexpr std::string_view secret_provider_folder = "/var/lib/nomad/common_plugins/secrets";
/// Every simulated password has this prefix, so that a checker can detect leaks.
inline constexpr std::string_view secret_mark = "top-secret-";

std::string provided_password(std::string_view job_id, std::string_view path);

/// Simulates running a provider or listing the provider directory. Returns false for any other program.
bool run_secret_provider(AgentLink& link, const Machinery& machinery, const core::world::RunProgram& program);

}  // namespace io_sim
