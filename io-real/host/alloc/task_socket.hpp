// The Unix socket at which a task finds the agent's API.
#pragma once

#include <expected>
#include <filesystem>
#include <string>

#include "core/world/work.hpp"
#include "io-real/host/system/fd.hpp"

namespace io_real::host {

/// Listens there, in the place of what an earlier life of the agent has left. Whoever can enter the folder can connect.
/// The error names what failed: "bind web/secrets/api.sock: ...".
std::expected<Fd, std::string> open_task_socket(const std::filesystem::path& alloc_dir,
                                                const core::world::OpenTaskSocket& wanted);
void remove_task_socket(const std::filesystem::path& alloc_dir, const core::world::CloseTaskSocket& gone);

}  // namespace io_real::host
