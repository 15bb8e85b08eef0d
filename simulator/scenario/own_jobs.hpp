// Jobs that the simulator registers itself. They are no part of the scenario.
#pragma once

#include <string_view>

#include "simulator/drive/api/features.hpp"
#include "simulator/drive/generated/mix.hpp"
#include "simulator/scenario/scenario.hpp"

namespace simulator {

/// The write that must go through at the end (HEAL).
inline constexpr std::string_view heal_job = "nomad-sim-heal";
/// A register is a job called this and a number, from 1 on.
inline constexpr std::string_view register_prefix = "register-";

/// The job and the service of the key `uptime`, and the name of its visitor.
inline constexpr const char* uptime_service = "uptime";

/// Such a job may be one that cannot run: the promises judge it, and not the rules for a scenario's own jobs.
inline bool is_generated(const Scenario& scenario, std::string_view job_id) {
  if (scenario.api && job_id.starts_with(api_users::job_prefix)) return true;
  return scenario.workload && job_id.starts_with(generated::job_prefix);
}

}  // namespace simulator
