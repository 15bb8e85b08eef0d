// External secret providers on a simulated host. Each host file in `secret_provider_folder` is a provider, and its
// contents are the version. Fetches are subject to the faults of the "secrets" service.
//
// A provider returns the keys `password` (provided_password()), `label` (the path) and `token` (its TOKEN variable).
// The path "missing" returns an error.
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
