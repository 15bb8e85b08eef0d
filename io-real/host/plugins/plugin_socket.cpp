#include "io-real/host/plugins/plugin_socket.hpp"

#include <fcntl.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/un.h>
#include <unistd.h>

#include <cerrno>
#include <cstdint>
#include <string_view>
#include <system_error>

#include <fmt/format.h>

#include "io-real/host/system/files.hpp"

namespace io_real::host {
namespace {

// Returns an empty Fd and sets errno on failure.
Fd connected_socket(const std::string& path) {
  const Fd file(::open(path.c_str(), O_PATH | O_NOFOLLOW | O_CLOEXEC));
  Fd socket(file ? ::socket(AF_UNIX, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0) : -1);
  if (!socket) return {};
  sockaddr_un address{.sun_family = AF_UNIX, .sun_path = {}};
  link_to(file).copy(address.sun_path, sizeof address.sun_path - 1);
  if (::connect(socket.get(), reinterpret_cast<const sockaddr*>(&address), sizeof address) != 0) return {};
  return socket;
}

}  // namespace

std::filesystem::path socket_folder(const std::filesystem::path& state_dir) {
  constexpr std::string_view longest_name = "/plugin4294967295";  // as go-plugin names its sockets
  std::filesystem::path own = state_dir / "plugin-sockets";
  if (own.native().size() + longest_name.size() < sizeof(sockaddr_un::sun_path)) return own;
  std::uint64_t hash = 0xcbf29ce484222325;  // FNV-1a
  for (const char byte : own.native()) hash = (hash ^ static_cast<unsigned char>(byte)) * 0x100000001b3;
  const uid_t user = ::geteuid();
  return user == 0 ? fmt::format("/run/nomad/plugin-sockets-{:016x}", hash)
                   : fmt::format("/tmp/nomad-plugin-sockets-{}-{:016x}", user, hash);
}

std::string make_socket_folder(const std::filesystem::path& folder) {
  std::error_code error;
  std::filesystem::create_directories(folder.parent_path(), error);
  if (::mkdir(folder.c_str(), 0700) != 0 && errno != EEXIST)
    return errno_text("mkdir " + folder.string(), error ? error.value() : errno);
  struct stat status{};
  if (::lstat(folder.c_str(), &status) != 0) return errno_text("stat " + folder.string(), errno);
  const bool is_own = S_ISDIR(status.st_mode) && status.st_uid == ::geteuid() && (status.st_mode & 022) == 0;
  return is_own ? "" : folder.string() + " must be a directory that only the agent's user can write to";
}

void remove_dead_sockets(const std::filesystem::path& folder) {
  if (!make_socket_folder(folder).empty()) return;
  for (const std::filesystem::path& path : paths_in(folder))
    if (!connected_socket(path) && errno == ECONNREFUSED) ::unlink(path.c_str());
}

std::expected<Fd, std::string> connect_to_socket(const std::string& path) {
  if (Fd socket = connected_socket(path)) return socket;
  const int error = errno;
  return std::unexpected(errno_text("dial unix " + path, error));
}

}  // namespace io_real::host
