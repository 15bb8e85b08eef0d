// The Unix socket of the Task API.
#pragma once

#include <expected>
#include <filesystem>
#include <string>

#include "core/world/work.hpp"
#include "io-real/host/system/fd.hpp"

namespace io_real::host {

/// Listens on the socket, replacing a stale one. Any user who can enter the directory can connect. Errors look like
/// "bind web/secrets/api.sock: ...".
std::expected<Fd, std::string> open_task_socket(const std::filesystem::path& alloc_dir,
                                                const core::world::OpenTaskSocket& wanted);
void remove_task_socket(const std::filesystem::path& alloc_dir, const core::world::CloseTaskSocket& gone);

}  // namespace io_real::host
