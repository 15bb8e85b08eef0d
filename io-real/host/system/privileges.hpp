// Permanently changes the user and capabilities of a child that is about to execute a task.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "io-real/host/supervisor/supervisor_spec.hpp"

namespace io_real::host {

/// Returns the number of a capability ("chown" or "CAP_CHOWN"), or nullopt if the system does not have it.
std::optional<std::uint64_t> capability_number(const std::string& name);

/// Switches to the user's IDs and drops the agent's privileges. Returns false and sets errno on failure.
bool become_user(const TaskUser& user);

/// Like become_user, but keeps `capabilities` across execve. The process cannot gain other capabilities, even through
/// setuid programs.
bool become_confined_user(const TaskUser& user, const std::vector<std::uint64_t>& capabilities);

}  // namespace io_real::host
