#include "io-real/host/supervisor/host_view.hpp"

#include <fcntl.h>
#include <grp.h>
#include <linux/openat2.h>
#include <sys/fsuid.h>
#include <sys/mount.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstdint>
#include <string>

#include "io-real/host/system/files.hpp"
#include "io-real/host/system/folder.hpp"
#include "io-real/host/system/mounting.hpp"

namespace io_real::host {
namespace {

constexpr std::uint64_t unprivileged_id = 65534;

std::vector<gid_t> own_groups() {
  std::vector<gid_t> groups(static_cast<std::size_t>(std::max(::getgroups(0, nullptr), 0)));
  groups.resize(static_cast<std::size_t>(std::max(::getgroups(static_cast<int>(groups.size()), groups.data()), 0)));
  return groups;
}

}  // namespace

HostView::HostView(const std::optional<TaskUser>& user)
    : reader_(user && user->uid != 0 ? *user : TaskUser{unprivileged_id, unprivileged_id, {}}) {}

// Overlayfs reads its layers with the credentials of the process that created it (overlayfs.rst, "Permission model").
// A file-system user other than root also switches off the capabilities that override modes (capabilities(7)).
Fd HostView::mount_of(const Fd& source, const Fd& empty) const {
  const std::vector<gid_t> before = own_groups();
  const std::vector<gid_t> groups(reader_.groups.begin(), reader_.groups.end());
  if (::setgroups(groups.size(), groups.data()) != 0) return {};
  const auto uid = static_cast<uid_t>(reader_.uid);
  const auto gid = static_cast<gid_t>(reader_.gid);
  const auto gid_before = static_cast<gid_t>(::setfsgid(gid));
  const auto uid_before = static_cast<uid_t>(::setfsuid(uid));
  // setfsuid and setfsgid return the previous ID and never report errors, so call them again to verify the change.
  const bool is_reader = static_cast<uid_t>(::setfsuid(uid)) == uid && static_cast<gid_t>(::setfsgid(gid)) == gid;
  // Overlayfs requires at least two lower layers if there is no upper layer.
  const std::string layers = link_to(source) + ':' + link_to(empty);
  constexpr std::uint64_t attributes = MOUNT_ATTR_NOSUID | MOUNT_ATTR_NODEV | MOUNT_ATTR_RDONLY;
  Fd view = is_reader ? make_mount("overlay", {{"lowerdir", layers.c_str()}}, attributes) : Fd();
  const int error = is_reader ? errno : EPERM;
  ::setfsuid(uid_before);
  ::setfsgid(gid_before);
  ::setgroups(before.size(), before.data());
  errno = error;
  return view;
}

bool HostView::may_read(const struct stat& status) const {
  const bool in_group =
      status.st_gid == reader_.gid || std::ranges::find(reader_.groups, status.st_gid) != reader_.groups.end();
  const int shift = status.st_uid == reader_.uid ? 6 : in_group ? 3 : 0;
  const mode_t needed = S_ISDIR(status.st_mode) ? S_IXOTH : S_IROTH;
  return ((status.st_mode >> shift) & needed) != 0;
}

std::optional<std::vector<std::filesystem::path>> HostView::closed_below(const Fd& source) const {
  std::vector<std::filesystem::path> out;
  if (!find_closed(source, "", out)) return std::nullopt;
  return out;
}

// NOLINTNEXTLINE(misc-no-recursion): as deep as the host's own system folders
bool HostView::find_closed(const Fd& folder, const std::filesystem::path& path,
                           std::vector<std::filesystem::path>& out) const {
  const auto names = list_folder(folder.get());
  if (!names) return !may_pass(errno);
  for (const std::string& name : *names) {
    struct stat status{};
    if (::fstatat(folder.get(), name.c_str(), &status, AT_SYMLINK_NOFOLLOW) != 0) {
      if (may_pass(errno)) return false;
    } else if (!S_ISLNK(status.st_mode) && !may_read(status)) {
      out.push_back(path / name);
    } else if (S_ISDIR(status.st_mode)) {
      const Fd inner = open_within(folder.get(), name, O_PATH | O_DIRECTORY, 0, RESOLVE_NO_XDEV | RESOLVE_NO_SYMLINKS);
      if (inner ? !find_closed(inner, path / name, out) : may_pass(errno)) return false;
    }
  }
  return true;
}

}  // namespace io_real::host
