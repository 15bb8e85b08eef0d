#include "io-real/host/system/folder.hpp"

#include <dirent.h>
#include <fcntl.h>
#include <linux/openat2.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <climits>
#include <cstdint>
#include <cstdio>
#include <utility>

#include "io-real/host/system/files.hpp"

namespace io_real::host {
namespace {

constexpr int folder_flags = O_RDONLY | O_DIRECTORY;

std::string where_is(const Fd& file) {
  std::array<char, PATH_MAX> target{};
  const auto length = ::readlink(link_to(file).c_str(), target.data(), target.size());
  return length < 0 ? "" : std::string(target.data(), static_cast<std::size_t>(length));
}

const std::string& or_here(const std::string& path) {
  static const std::string here = ".";
  return path.empty() ? here : path;
}

// Whether `path` passes Folder::within_bounds, provided that it contains no link.
bool is_plainly_within(const std::string& task, std::string_view path) {
  const std::string_view first = path.substr(0, path.find('/'));
  return task.empty() || ((first == task || first == "alloc") && !path.contains(".."));
}

// Removes a directory tree. Each level needs a descriptor and a stack frame, and a task can nest without limit, so
// directories that are too deep are first moved to the top of the tree.
class Removal {
 public:
  bool remove(int parent, const std::string& name, std::size_t depth = 0) {
    if (::unlinkat(parent, name.c_str(), 0) == 0 || errno == ENOENT) return true;
    if (errno != EISDIR) return false;
    if (depth > deepest) return move_to_top(parent, name);
    const Fd place = open_within(parent, name, O_PATH | O_DIRECTORY, 0, RESOLVE_NO_XDEV | RESOLVE_NO_SYMLINKS);
    if (!place) return failed(errno == EXDEV ? EBUSY : errno);
    // Make the directory writable, because a non-root agent cannot empty a read-only directory.
    if (::geteuid() != 0) ::chmod(link_to(place).c_str(), S_IRWXU);
    if (depth == 0) top_ = place.get();
    auto names = list_folder(place.get());
    if (!names) return false;
    int error = 0;
    for (std::vector<std::string> left = std::move(*names); !left.empty();) {
      for (const std::string& one : left)
        if (!remove(place.get(), one, depth + 1)) error = errno;
      left = depth == 0 ? std::exchange(moved_, {}) : std::vector<std::string>{};
    }
    return error != 0 ? failed(error) : ::unlinkat(parent, name.c_str(), AT_REMOVEDIR) == 0;
  }

 private:
  static constexpr std::size_t deepest = 64;

  static bool failed(int error) {
    errno = error;
    return false;
  }

  bool move_to_top(int parent, const std::string& name) {
    for (;;) {
      std::string fresh = ".deep-" + std::to_string(++count_);
      if (::renameat2(parent, name.c_str(), top_, fresh.c_str(), RENAME_NOREPLACE) == 0) {
        moved_.push_back(std::move(fresh));
        return true;
      }
      if (errno != EEXIST) return false;
    }
  }

  int top_ = -1;
  std::uint64_t count_ = 0;
  std::vector<std::string> moved_;
};

}  // namespace

std::optional<std::vector<std::string>> list_folder(int folder) {
  // Reopen the directory, because a duplicated descriptor would share the read position.
  Fd fresh(::openat(folder, ".", folder_flags | O_CLOEXEC));
  DIR* const list = fresh ? ::fdopendir(fresh.get()) : nullptr;
  if (list == nullptr) return std::nullopt;
  fresh.release();
  std::vector<std::string> names;
  for (const dirent* entry = nullptr; errno = 0, (entry = ::readdir(list)) != nullptr;) {
    const std::string_view name = entry->d_name;
    if (name != "." && name != "..") names.emplace_back(name);
  }
  const int error = errno;
  ::closedir(list);
  if (error != 0) return errno = error, std::nullopt;
  std::ranges::sort(names);
  return names;
}

std::vector<std::string> names_in(int folder) { return list_folder(folder).value_or(std::vector<std::string>{}); }

Folder Folder::at(const std::filesystem::path& trusted) {
  return Folder(Fd(::open(trusted.c_str(), O_PATH | O_DIRECTORY | O_CLOEXEC)));
}

Folder Folder::of_allocation(const std::filesystem::path& alloc_dir, const std::string& alloc_id) {
  if (is_plain_name(alloc_id)) return at(alloc_dir / alloc_id);
  errno = EINVAL;
  return {};
}

Folder Folder::of_task(const std::filesystem::path& alloc_dir, const std::string& alloc_id, const std::string& task) {
  Folder out = of_allocation(alloc_dir, is_plain_name(task) ? alloc_id : "");
  out.task_ = task;
  return out;
}

std::string Folder::path_of(const Fd& opened) const {
  const std::string top = where_is(fd_) + '/';
  const std::string whole = where_is(opened);
  return whole.starts_with(top) ? whole.substr(top.size()) : "";
}

// Fails with EXDEV if this handle is restricted to a task and the file is outside both the task's directory and
// `alloc`. The kernel has already ensured that the file is inside the allocation directory.
Fd Folder::within_bounds(Fd opened) const {
  if (!opened || task_.empty()) return opened;
  const std::string path = path_of(opened);
  const std::string_view first = std::string_view(path).substr(0, path.find('/'));
  if (first == task_ || first == "alloc") return opened;
  opened.reset();
  errno = EXDEV;
  return opened;
}

Fd Folder::open(const std::string& path, int flags) const {
  if (!fd_) return {};
  // Use O_PATH first, so that reaching another task's device or pipe has no side effects.
  Fd place = within_bounds(open_below(get(), or_here(path), O_PATH | (flags & (O_DIRECTORY | O_NOFOLLOW))));
  if (!place || (flags & O_PATH) != 0) return place;
  struct stat status{};
  if (::fstat(place.get(), &status) != 0) return {};
  // A task may create device files. Return only the O_PATH descriptor for them, so that the agent never opens the
  // device.
  if (S_ISBLK(status.st_mode) || S_ISCHR(status.st_mode)) return place;
  return Fd(::open(link_to(place).c_str(), (flags & ~O_NOFOLLOW) | O_CLOEXEC));
}

Fd Folder::open_to_read(const std::string& path) const { return open(path, O_RDONLY | O_NONBLOCK | O_NOCTTY); }

Fd Folder::open_exact(const std::string& path) const {
  if (!fd_) return {};
  return within_bounds(open_within(get(), or_here(path), O_PATH, 0, RESOLVE_BENEATH | RESOLVE_NO_SYMLINKS));
}

Fd Folder::open_as_root(const std::string& path, int flags) const {
  return fd_ ? open_within(get(), or_here(path), flags, 0, RESOLVE_IN_ROOT) : Fd();
}

Folder Folder::folder(const std::string& path) const {
  // A path without links needs no lookups in /proc to tell where it leads.
  if (is_plainly_within(task_, path))
    if (Folder plain = exact_folder(path); plain || errno != ELOOP) return plain;
  return Folder(open(path, folder_flags));
}

Folder Folder::exact_folder(const std::string& path) const {
  if (fd_ && is_plainly_within(task_, path))
    return Folder(open_within(get(), or_here(path), folder_flags, 0, RESOLVE_BENEATH | RESOLVE_NO_SYMLINKS));
  const Fd place = open_exact(path);
  return Folder(place ? Fd(::openat(place.get(), ".", folder_flags | O_CLOEXEC)) : Fd());
}

Folder Folder::make_folders(const std::filesystem::path& path, std::vector<std::string>* made) const {
  Folder found = folder(path);
  if (found || errno != ENOENT || path.empty()) return found;
  const Folder parent = make_folders(path.parent_path(), made);
  if (!parent) return {};
  if (::mkdirat(parent.get(), path.filename().c_str(), 0755) != 0) return errno == EEXIST ? folder(path) : Folder();
  // Restore the permissions that the umask removed, because the task's user needs them. On failure, remove the
  // directory, because later calls do not change the mode of an existing one.
  Folder fresh = parent.exact_folder(path.filename());
  struct stat status{};
  if (!fresh || ::fstat(fresh.get(), &status) != 0 ||
      ((status.st_mode & 0777) != 0755 && ::fchmod(fresh.get(), (status.st_mode & S_ISGID) | 0755) != 0)) {
    const int error = errno;
    ::unlinkat(parent.get(), path.filename().c_str(), AT_REMOVEDIR);
    return errno = error, Folder();
  }
  if (made != nullptr) made->push_back(path);
  return fresh;
}

bool Folder::remove_entries(std::string_view except) const {
  const auto names = list_folder(get());
  if (!names) return false;
  int error = 0;
  for (const std::string& name : *names)
    if (name != except && !remove(name)) error = errno;
  errno = error;
  return error == 0;
}

bool Folder::remove(const std::string& name) const {
  if (name.empty() || name == "." || name == ".." || name.contains('/')) {
    errno = EINVAL;
    return false;
  }
  return fd_ && Removal().remove(get(), name);
}

}  // namespace io_real::host
