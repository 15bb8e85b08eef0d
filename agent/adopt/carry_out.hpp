// Carries out the steps of core/adoption on this machine.
#pragma once

#include <string>

#include "agent/cli/call.hpp"
#include "agent/cli/migrate/seed.hpp"
#include "core/adoption/steps.hpp"

namespace agent::adopt {

/// Returns an error message, or "" once the step is durable. `seed` is needed only for SeedServer.
std::string carry_out(const core::adoption::Step& step, const core::adoption::Machine& machine,
                      const cli::migrate::Seed& seed, cli::Call& call);

}  // namespace agent::adopt
