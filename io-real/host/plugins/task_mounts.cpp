#include "io-real/host/plugins/task_mounts.hpp"

#include <sys/mount.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <string>
#include <system_error>

#include "io-real/host/system/files.hpp"
#include "io-real/host/system/folder.hpp"
#include "io-real/host/system/mounting.hpp"

namespace io_real::host {
namespace {

constexpr const char* mount_note = "mount";

// The copy is private, so that unmounting it later leaves the original's submounts alone.
bool bind_folder(const Folder& source, const Folder& point) {
  const Fd tree = source && point ? clone_mount(source.fd(), true) : Fd();
  return tree && change_mount(tree, MOUNT_ATTR_NOSUID, MS_PRIVATE, true) && put_mount(tree, point.fd());
}

bool make_mount_point(const std::filesystem::path& point) {
  std::error_code error;
  const bool is_new = std::filesystem::create_directories(point.parent_path(), error);
  if (error) return errno = error.value(), false;
  if (is_new && ::chmod(point.parent_path().c_str(), 0711) != 0) return false;
  return ::mkdir(point.c_str(), 0700) == 0 || errno == EEXIST;
}

}  // namespace

bool note_task_mount(const std::filesystem::path& records, const std::filesystem::path& point) {
  return replace_file(records / mount_note, point.native(), false);
}

std::expected<void, LaunchError> unveil_task(const std::filesystem::path& task_dir, const std::filesystem::path& point,
                                             const TaskUser& user) {
  const auto failed = [](const char* what, const std::filesystem::path& path) {
    const int error = errno;
    return std::unexpected(LaunchError{errno_text(what + (' ' + path.string()), error), may_pass(error)});
  };
  const Folder allocation = Folder::at(task_dir.parent_path());
  const Folder task = allocation ? allocation.exact_folder(task_dir.filename()) : Folder();
  if (!task) return failed("open", task_dir);
  if (::fchown(task.get(), static_cast<uid_t>(user.uid), static_cast<gid_t>(user.gid)) != 0 ||
      ::fchmod(task.get(), 0710) != 0)
    return failed("chown", task_dir);
  if (::mkdirat(task.get(), "alloc", 0755) != 0 && errno != EEXIST) return failed("mkdir", task_dir / "alloc");
  if (!make_mount_point(point)) return failed("mkdir", point);
  const auto open_point = [&] { return Folder::at(point.parent_path()).exact_folder(point.filename()); };
  if (!bind_folder(task, open_point())) return failed("mount", point);
  if (!bind_folder(allocation.exact_folder("alloc"), open_point().exact_folder("alloc")))
    return failed("mount", point / "alloc");
  return {};
}

bool unmount_task(const std::filesystem::path& records) {
  const auto point = read_small_file(records / mount_note);
  if (!point) return errno == ENOENT || errno == ENOTDIR;
  while (::umount2(point->c_str(), MNT_DETACH | UMOUNT_NOFOLLOW) == 0) continue;
  if (may_pass(errno)) return false;
  const bool is_task_dir = std::filesystem::path(*point).filename() == records.filename();
  if (!is_task_dir) ::rmdir(point->c_str());
  return ::unlink((records / mount_note).c_str()) == 0;
}

}  // namespace io_real::host
