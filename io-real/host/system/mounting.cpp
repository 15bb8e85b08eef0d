#include "io-real/host/system/mounting.hpp"

#include <fcntl.h>
#include <sys/mount.h>
#include <sys/stat.h>

#include <cerrno>

namespace io_real::host {

Fd clone_mount(const Fd& at, bool whole) {
  const unsigned flags = OPEN_TREE_CLONE | OPEN_TREE_CLOEXEC | AT_EMPTY_PATH | (whole ? AT_RECURSIVE : 0);
  return Fd(::open_tree(at.get(), "", flags));
}

Fd make_mount(const char* type, std::initializer_list<MountOption> options, std::uint64_t attributes) {
  const Fd system(::fsopen(type, FSOPEN_CLOEXEC));
  if (!system) return {};
  for (const auto& [name, value] : options)
    if (::fsconfig(system.get(), value == nullptr ? FSCONFIG_SET_FLAG : FSCONFIG_SET_STRING, name, value, 0) != 0)
      return {};
  if (::fsconfig(system.get(), FSCONFIG_CMD_CREATE, nullptr, nullptr, 0) != 0) return {};
  return Fd(::fsmount(system.get(), FSMOUNT_CLOEXEC, static_cast<unsigned>(attributes)));
}

bool change_mount(const Fd& mount, std::uint64_t attributes, std::uint64_t propagation, bool whole) {
  mount_attr change{.attr_set = attributes, .attr_clr = 0, .propagation = propagation, .userns_fd = 0};
  return ::mount_setattr(mount.get(), "", AT_EMPTY_PATH | (whole ? AT_RECURSIVE : 0), &change, sizeof change) == 0;
}

bool put_mount(const Fd& mount, const Fd& at) {
  return ::move_mount(mount.get(), "", at.get(), "", MOVE_MOUNT_F_EMPTY_PATH | MOVE_MOUNT_T_EMPTY_PATH) == 0;
}

std::optional<bool> is_mount(const Fd& folder) {
  struct statx status{};
  if (::statx(folder.get(), "", AT_EMPTY_PATH, STATX_BASIC_STATS, &status) != 0) return std::nullopt;
  return (status.stx_attributes & STATX_ATTR_MOUNT_ROOT) != 0;
}

bool forbids_mounts(int error) { return error == EPERM || error == EACCES || error == ENOSYS || error == ENODEV; }

}  // namespace io_real::host
