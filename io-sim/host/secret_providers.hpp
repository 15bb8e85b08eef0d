// External secret providers on a simulated host. Each file of the machine in `secret_provider_folder` is one, and its
// text is the provider's version. A fetch meets the troubles of the service "secrets".
//
// A provider answers with the keys `password`, which is provided_password(), `label`, which is the path, and `token`,
// which is its variable TOKEN. For the path "missing" it answers with an error.
#pragma once

#include <string>
#include <string_view>

#include "core/world/work.hpp"
#include "io-sim/host/agent_link.hpp"
#include "io-sim/host/machinery.hpp"

namespace io_sim {

inline constexpr std::string_view secret_provider_folder = "/var/lib/nomad/common_plugins/secrets";
/// Every simulated password begins with this, so that a checker can find it where it must not be.
inline constexpr std::string_view secret_mark = "top-secret-";

std::string provided_password(std::string_view job_id, std::string_view path);

/// False: the program is no provider, and no listing of their folder.
bool run_secret_provider(AgentLink& link, const Machinery& machinery, const core::world::RunProgram& program);

}  // namespace io_sim
