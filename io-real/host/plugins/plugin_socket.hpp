// The Unix sockets of plugins. A socket address holds only 107 bytes, and a data directory may be longer.
#pragma once

#include <expected>
#include <filesystem>
#include <string>

#include "io-real/host/system/fd.hpp"

namespace io_real::host {

/// Returns `<state_dir>/plugin-sockets`, or a directory in /run/nomad (for other users than root, /tmp) if a socket
/// would not fit there. The executors of a plugin listen in it too, so it is the same after a restart.
std::filesystem::path socket_folder(const std::filesystem::path& state_dir);

/// Creates the directory, and checks that only this user can change it. Returns "" or the error.
std::string make_socket_folder(const std::filesystem::path& folder);

/// Removes the sockets that killed processes have left in the directory. Call it only while no plugin runs, because a
/// socket that is being created looks the same.
void remove_dead_sockets(const std::filesystem::path& folder);

/// Connects without blocking, and returns a non-blocking socket. The path may have any length. If it names a symlink,
/// that is not followed.
std::expected<Fd, std::string> connect_to_socket(const std::string& path);

}  // namespace io_real::host
