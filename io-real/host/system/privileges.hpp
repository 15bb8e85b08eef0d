// Who a process is and what it may do, changed for good: for a child that is about to become a task.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "io-real/host/supervisor/supervisor_spec.hpp"

namespace io_real::host {

/// The number of a capability by its name in job files ("chown", "CAP_CHOWN"); nothing when this system has none such.
std::optional<std::uint64_t> capability_number(const std::string& name);

/// Takes the user's ids, without the rights of the agent's. False with errno set when refused.
bool become_user(const TaskUser& user);

/// The same, but with these capabilities, which stay over execve, and no way to any other: not by setuid programs
/// either.
bool become_confined_user(const TaskUser& user, const std::vector<std::uint64_t>& capabilities);

}  // namespace io_real::host
