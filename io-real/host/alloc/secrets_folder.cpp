#include "io-real/host/alloc/secrets_folder.hpp"

#include <fcntl.h>
#include <sys/mount.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <optional>

#include "io-real/host/system/fd.hpp"
#include "io-real/host/system/files.hpp"
#include "io-real/host/system/mounting.hpp"
#include "io-real/host/system/mounts.hpp"

namespace io_real::host {
namespace {

namespace fs = std::filesystem;
using core::world::SecretsFolder;
using Mode = core::world::MakeAllocDir::Mode;

constexpr const char* size_file = ".in-memory";

mode_t mode_of(const SecretsFolder& wanted) { return wanted.for_any_user ? 0777 : 0700; }

// Returns true if other processes can see the agent's mounts. If they cannot (the agent runs in a container or with
// PrivateTmp), a container engine would see the empty directory instead of the tmpfs. `path` is the parent of all
// allocation directories; mounts below it have the same visibility. Like has_marker, returns nullopt and sets errno on
// failure.
std::optional<bool> is_seen_by_others(const fs::path& path) {
  const Folder folder = Folder::at(path);
  const std::string text = folder ? mountinfo_as_far_as(folder.get()) : "";
  if (text.empty()) return std::nullopt;
  std::error_code error;
  const std::string real = fs::canonical(path, error).string();
  if (error) return errno = error.value(), std::nullopt;
  const Mount* holds = nullptr;
  const auto mounts = parse_mountinfo(text);
  std::size_t longest = 0;
  for (const Mount& mount : mounts) {
    const std::string point = unescape_mount_path(mount.point);
    const bool is_in = point == "/" || real == point || real.starts_with(point + '/');
    if (!is_in || point.size() < longest) continue;
    longest = point.size();
    holds = &mount;
  }
  if (holds == nullptr) return false;
  return holds->is_shared || (!holds->is_slave && holds->root == "/");
}

// Mounts a tmpfs on `folder`. The tmpfs is fully set up before it is attached, because a task may be listing the
// directory.
bool put_memory(const Fd& folder, const SecretsFolder& wanted) {
  const std::string size = std::to_string(wanted.size_mb) + 'm';
  const char* const mode = wanted.for_any_user ? "0777" : "0700";
  constexpr std::uint64_t attributes = MOUNT_ATTR_NOEXEC | MOUNT_ATTR_NOSUID | MOUNT_ATTR_NODEV;
  // `noswap` requires Linux 6.4 or later.
  Fd memory = make_mount("tmpfs", {{"size", size.c_str()}, {"mode", mode}, {"noswap", nullptr}}, attributes);
  if (!memory && errno == EINVAL) memory = make_mount("tmpfs", {{"size", size.c_str()}, {"mode", mode}}, attributes);
  return memory && put_mount(memory, folder);
}

std::string text_of(const SecretsFolder& wanted) {
  return std::to_string(wanted.size_mb) + (wanted.for_any_user ? " any user\n" : "\n");
}

// Returns true if the marker file exists and the agent's user owns it. The owner matters because a task could create a
// file with the same name.
std::optional<bool> has_marker(const Folder& folder) {
  struct stat status{};
  if (::fstatat(folder.get(), size_file, &status, AT_SYMLINK_NOFOLLOW) == 0) return status.st_uid == ::geteuid();
  return errno == ENOENT ? std::optional(false) : std::nullopt;
}

template <class Visit>
void each_secrets_folder(const fs::path& alloc, Visit visit) {
  const Folder root = Folder::at(alloc.parent_path()).exact_folder(alloc.filename());
  for (const std::string& name : names_in(root.get())) {
    if (name == "alloc") continue;  // the shared directory
    if (const Folder folder = root.exact_folder(name + "/secrets")) visit(folder.fd());
    // HashiCorp's Nomad also mounts these, and an adopted allocation still has them.
    for (const char* const other : {"/private", "/alloc"})
      if (const Folder folder = root.exact_folder(name + other); folder && is_mount(folder.fd()).value_or(false))
        visit(folder.fd());
  }
}

}  // namespace

std::string make_secrets_folder(const Folder& task, const fs::path& path, const SecretsFolder& wanted, Mode mode) {
  const auto failed = [&](const char* what) { return errno_text(what + (' ' + path.string()), errno); };
  if (!task) return failed("mkdir");
  const bool is_new = ::mkdirat(task.get(), "secrets", 0700) == 0;
  if (!is_new && errno != EEXIST) return failed("mkdir");
  const Folder folder = task.exact_folder("secrets");
  if (!folder) return failed("open");
  const auto mounted = is_mount(folder.fd());
  if (!mounted) return failed("stat");
  if (*mounted) return "";
  const auto is_marked = has_marker(folder);
  if (!is_marked) return failed("stat the marker in");
  if (mode == Mode::restore && !is_new && !*is_marked) return "";
  const fs::path alloc_dir = path.parent_path().parent_path().parent_path();
  const auto may_mount = ::geteuid() == 0 ? is_seen_by_others(alloc_dir) : std::optional(false);
  if (!may_mount) return failed("find the mount point of");
  if (*may_mount) {
    // Empty the directory before mounting, because the mount hides its contents.
    if (!folder.remove_entries(size_file)) return failed("empty");
    if (!*is_marked && !replace_file(link_to(folder.fd()) + '/' + size_file, text_of(wanted), false))
      return failed("write");
    if (put_memory(folder.fd(), wanted)) return "";
    if (!forbids_mounts(errno)) return failed("mount");
    if (!folder.remove(size_file)) return failed("remove the marker in");
  }
  // Set the mode separately, because mkdir applies the umask.
  return ::fchmod(folder.get(), mode_of(wanted)) == 0 ? "" : failed("chmod");
}

void unmount_secrets(const fs::path& alloc) {
  each_secrets_folder(alloc, [](const Fd& folder) {
    if (is_mount(folder).value_or(true)) ::umount2(link_to(folder).c_str(), MNT_DETACH);
  });
}

}  // namespace io_real::host
