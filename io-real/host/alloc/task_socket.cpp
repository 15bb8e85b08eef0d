#include "io-real/host/alloc/task_socket.hpp"

#include <fcntl.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/un.h>
#include <unistd.h>

#include <cerrno>

#include <fmt/format.h>

#include "io-real/host/system/files.hpp"
#include "io-real/host/system/folder.hpp"

namespace io_real::host {
namespace {

struct Place {
  Folder folder;
  std::string name;
};

Place place_of(const std::filesystem::path& alloc_dir, const core::world::TaskKey& key, const std::string& path) {
  const std::filesystem::path wanted(path);
  if (!is_plain_name(wanted.filename().string())) return errno = EINVAL, Place{};
  return {Folder::of_task(alloc_dir, key.alloc_id, key.task).folder(wanted.parent_path()), wanted.filename().string()};
}

}  // namespace

std::expected<Fd, std::string> open_task_socket(const std::filesystem::path& alloc_dir,
                                                const core::world::OpenTaskSocket& wanted) {
  const auto failed = [&](const char* what) {
    return std::unexpected(errno_text(fmt::format("{} {}", what, wanted.path), errno));
  };
  const Place place = place_of(alloc_dir, wanted.key, wanted.path);
  if (!place.folder) return failed("open");
  if (::unlinkat(place.folder.get(), place.name.c_str(), 0) != 0 && errno != ENOENT) return failed("unlink");
  Fd socket(::socket(AF_UNIX, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0));
  if (!socket) return failed("socket");
  // Bind through the directory's descriptor, because the full path may be too long for a socket address.
  sockaddr_un address{.sun_family = AF_UNIX, .sun_path = ""};
  const std::string short_path = fmt::format("/proc/self/fd/{}/{}", place.folder.get(), place.name);
  if (short_path.size() >= sizeof address.sun_path) return errno = ENAMETOOLONG, failed("bind");
  short_path.copy(address.sun_path, sizeof address.sun_path - 1);
  if (::bind(socket.get(), reinterpret_cast<const sockaddr*>(&address), sizeof address) != 0) return failed("bind");
  // Allow any user. The directory restricts access, and the task's user may not be known yet.
  const Fd bound = place.folder.open_exact(place.name);
  struct stat status{};
  if (!bound || ::fstat(bound.get(), &status) != 0) return failed("open");
  if (!S_ISSOCK(status.st_mode)) return errno = ENOTSOCK, failed("chmod");
  if (::chmod(link_to(bound).c_str(), 0666) != 0) return failed("chmod");
  if (::listen(socket.get(), SOMAXCONN) != 0) return failed("listen");
  return socket;
}

void remove_task_socket(const std::filesystem::path& alloc_dir, const core::world::CloseTaskSocket& gone) {
  const Place place = place_of(alloc_dir, gone.key, gone.path);
  if (place.folder) ::unlinkat(place.folder.get(), place.name.c_str(), 0);
}

}  // namespace io_real::host
