#include "io-real/host/supervisor/own_resolver.hpp"

#include <fcntl.h>
#include <sched.h>
#include <sys/mount.h>

#include <cerrno>
#include <filesystem>

#include "io-real/host/system/folder.hpp"
#include "io-real/host/system/mounting.hpp"

namespace io_real::host {
namespace {

// Opens the root of the mount that contains /etc/resolv.conf.
Fd mount_of_resolver() {
  for (const char* const path : {"/etc/resolv.conf", "/etc/.", "/"}) {
    Fd at(::open(path, O_PATH | O_NOFOLLOW | O_CLOEXEC));
    const auto is_root = at ? is_mount(at) : std::nullopt;
    if (!is_root) return {};
    if (*is_root) return at;
  }
  return errno = EINVAL, Fd();
}

}  // namespace

bool use_own_resolver(const std::string& file) {
  if (::unshare(CLONE_NEWNS) != 0) return false;
  // A task could have replaced the file with a symlink.
  const std::filesystem::path path(file);
  const Fd source = Folder::at(path.parent_path()).open_exact(path.filename());
  const Fd own = source ? clone_mount(source, false) : Fd();
  if (!own || !change_mount(own, MOUNT_ATTR_RDONLY, MS_PRIVATE, false)) return false;
  // Cover a symlink instead of its target: systemd-resolved replaces the target, which would remove the mount.
  const Fd target(::open("/etc/resolv.conf", O_PATH | O_NOFOLLOW | O_CLOEXEC));
  const Fd parent = target ? mount_of_resolver() : Fd();
  const Fd peer = parent ? clone_mount(parent, false) : Fd();
  // The new mount must not propagate to the host, so its parent leaves the peer group meanwhile.
  if (!peer || !change_mount(parent, 0, MS_PRIVATE, false)) return false;
  const bool is_mounted = put_mount(own, target);
  const int error = errno;
  // This fails if the parent was private before, and before Linux 5.15.
  ::move_mount(peer.get(), "", parent.get(), "",
               MOVE_MOUNT_SET_GROUP | MOVE_MOUNT_F_EMPTY_PATH | MOVE_MOUNT_T_EMPTY_PATH);
  errno = error;
  return is_mounted;
}

}  // namespace io_real::host
