#include "io-real/host/secrets_folder.hpp"

#include <fcntl.h>
#include <sys/mount.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <charconv>
#include <optional>

#include "io-real/host/fd.hpp"
#include "io-real/host/files.hpp"
#include "io-real/host/mounting.hpp"
#include "io-real/host/mounts.hpp"

namespace io_real::host {
namespace {

namespace fs = std::filesystem;
using core::world::SecretsFolder;

constexpr const char* size_file = ".in-memory";

bool is_mount(const Fd& folder) {
  struct statx status{};
  return ::statx(folder.get(), "", AT_EMPTY_PATH, STATX_BASIC_STATS, &status) == 0 &&
         (status.stx_attributes & STATX_ATTR_MOUNT_ROOT) != 0;
}

mode_t mode_of(const SecretsFolder& wanted) { return wanted.for_any_user ? 0777 : 0700; }

// A container engine finds the folder by its path. Where the agent's mounts are its own, as those of an agent in a
// container or of a service with PrivateTmp are, the engine would find the empty folder beneath.
bool is_seen_by_others(const Fd& folder, const fs::path& path) {
  const std::string text = mountinfo_as_far_as(folder.get());
  std::error_code error;
  const std::string real = fs::canonical(path, error).string();
  if (error) return false;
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

// A task may be reading the list of what is there: it finds the folder whole or not at all.
bool put_memory(const Fd& folder, const SecretsFolder& wanted) {
  const std::string size = std::to_string(wanted.size_mb) + 'm';
  const char* const mode = wanted.for_any_user ? "0777" : "0700";
  constexpr std::uint64_t attributes = MOUNT_ATTR_NOEXEC | MOUNT_ATTR_NOSUID | MOUNT_ATTR_NODEV;
  // Linux 6.4 and later can keep it from being swapped to a disk.
  Fd memory = make_mount("tmpfs", {{"size", size.c_str()}, {"mode", mode}, {"noswap", nullptr}}, attributes);
  if (!memory) memory = make_mount("tmpfs", {{"size", size.c_str()}, {"mode", mode}}, attributes);
  return memory && put_mount(memory, folder);
}

std::string text_of(const SecretsFolder& wanted) {
  return std::to_string(wanted.size_mb) + (wanted.for_any_user ? " any user\n" : "\n");
}

// Nothing: it is no folder of this kind. Tasks have no part in it, but could put such a file into one of their own.
std::optional<SecretsFolder> wanted_by(const Fd& folder) {
  const Fd file(::openat(folder.get(), size_file, O_RDONLY | O_NOFOLLOW | O_NONBLOCK | O_CLOEXEC));
  struct stat status{};
  if (!file || ::fstat(file.get(), &status) != 0 || status.st_uid != ::geteuid()) return std::nullopt;
  const auto text = read_small_file(link_to(file), 64);
  if (!text) return std::nullopt;
  SecretsFolder out;
  const auto read = std::from_chars(text->data(), text->data() + text->size(), out.size_mb);
  if (read.ec != std::errc{} || out.size_mb <= 0) return std::nullopt;
  out.for_any_user = text->ends_with(" any user\n");
  return out;
}

template <class Visit>
void each_secrets_folder(const fs::path& alloc, Visit visit) {
  const Folder root = Folder::at(alloc.parent_path()).exact_folder(alloc.filename());
  for (const std::string& name : root.names()) {
    if (name == "alloc") continue;  // what tasks share
    if (const Folder folder = root.exact_folder(name + "/secrets")) visit(folder.fd());
  }
}

}  // namespace

std::string make_secrets_folder(const Folder& task, const fs::path& path, const SecretsFolder& wanted) {
  const bool is_new = ::mkdirat(task.get(), "secrets", 0700) == 0;
  if (!is_new && errno != EEXIST) return errno_text("mkdir " + path.string(), errno);
  const Folder opened = task.exact_folder("secrets");
  const Fd& folder = opened.fd();
  if (!folder) return errno_text("open " + path.string(), errno);
  if (!is_new) return "";
  if (::geteuid() == 0 && is_seen_by_others(folder, path)) {
    if (!replace_file(link_to(folder) + '/' + size_file, text_of(wanted), false))
      return errno_text("write " + path.string(), errno);
    if (put_memory(folder, wanted)) return "";
    ::unlinkat(folder.get(), size_file, 0);
  }
  // Not in mkdir, where the umask would take rights away.
  return ::fchmod(folder.get(), mode_of(wanted)) == 0 ? "" : errno_text("chmod " + path.string(), errno);
}

void restore_secrets_folders(const fs::path& alloc_dir) {
  if (::geteuid() != 0) return;
  for (const fs::path& alloc : paths_in(alloc_dir))
    each_secrets_folder(alloc, [](const Fd& folder) {
      if (is_mount(folder)) return;
      if (const auto wanted = wanted_by(folder)) put_memory(folder, *wanted);
    });
}

void unmount_secrets(const fs::path& alloc) {
  each_secrets_folder(alloc, [](const Fd& folder) {
    if (is_mount(folder)) ::umount2(link_to(folder).c_str(), MNT_DETACH);
  });
}

void unmount_all_secrets(const fs::path& alloc_dir) {
  for (const fs::path& alloc : paths_in(alloc_dir)) unmount_secrets(alloc);
}

}  // namespace io_real::host
