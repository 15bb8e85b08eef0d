#include "io-real/host/alloc/alloc_changes.hpp"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <string>

#include "core/base/url.hpp"
#include "core/base/utf8.hpp"
#include "io-real/host/system/fd.hpp"
#include "io-real/host/system/files.hpp"
#include "io-real/host/system/folder.hpp"

namespace io_real::host {
namespace {

using core::world::AllocFileChange;

// On failure, these functions return false and set errno.

bool write_piece(const Folder& parent, const std::string& name, const AllocFileChange& change) {
  const int flags = O_WRONLY | O_NOFOLLOW | O_NONBLOCK | O_CLOEXEC | (change.offset == 0 ? O_CREAT | O_TRUNC : 0);
  const Fd file(::openat(parent.get(), name.c_str(), flags, 0600));
  return file && ::lseek(file.get(), static_cast<off_t>(change.offset), SEEK_SET) >= 0 &&
         write_all(file.get(), change.bytes);
}

bool make_missing_file(const Folder& parent, const std::string& name, const AllocFileChange& change) {
  const Fd file(::openat(parent.get(), name.c_str(), O_WRONLY | O_CREAT | O_NOFOLLOW | O_NONBLOCK | O_CLOEXEC, 0600));
  struct stat status{};
  if (!file || ::fstat(file.get(), &status) != 0) return false;
  return status.st_size > 0 || (::fchmod(file.get(), change.mode & 0777) == 0 && write_all(file.get(), change.bytes));
}

bool set_exact_mode(const Folder& parent, const std::string& name, mode_t mode) {
  const Fd file = parent.open_exact(name);
  return file && ::chmod(link_to(file).c_str(), mode) == 0;
}

bool remove_entries(const Folder& parent, const std::string& name) {
  const Folder folder = parent.exact_folder(name);
  return folder ? folder.remove_entries() : errno == ENOENT;
}

bool sync_below(const Folder& parent, const std::string& name) {
  const Folder folder = parent.exact_folder(name);
  return folder && ::syncfs(folder.get()) == 0;
}

bool apply_change(const Folder& root, const AllocFileChange& change) {
  using enum AllocFileChange::Kind;
  const std::filesystem::path path(change.path);
  const std::string name = path.filename();
  if (name.empty() || name == "." || name == ".." || change.path.contains('\0')) {
    errno = EINVAL;
    return false;
  }
  const Folder parent = root.exact_folder(path.parent_path());
  if (!parent) return change.kind == empty_folder && errno == ENOENT;
  switch (change.kind) {
    case make_folder:
      return ::mkdirat(parent.get(), name.c_str(), 0700) == 0 || (errno == EEXIST && parent.exact_folder(name));
    case write:
      return write_piece(parent, name, change);
    case make_file:
      return make_missing_file(parent, name, change);
    case make_link:
      return ::symlinkat(change.bytes.c_str(), parent.get(), name.c_str()) == 0 || errno == EEXIST;
    case set_owner:
      return ::geteuid() != 0 ||
             ::fchownat(parent.get(), name.c_str(), change.uid, change.gid, AT_SYMLINK_NOFOLLOW) == 0;
    case set_mode:
      return set_exact_mode(parent, name, change.mode);
    case empty_folder:
      return remove_entries(parent, name);
    case sync:
      return sync_below(parent, name);
  }
  return false;
}

}  // namespace

core::world::TaskFileWritten change_alloc_files(const std::filesystem::path& alloc_dir,
                                                const core::world::ChangeAllocFiles& wanted) {
  const Folder root = Folder::of_allocation(alloc_dir, wanted.alloc_id);
  if (!root) return {wanted.token, errno_text("open " + wanted.alloc_id, errno)};
  for (const AllocFileChange& change : wanted.changes) {
    if (apply_change(root, change)) continue;
    const int error = errno;
    // Error messages must be valid UTF-8, but file names need not be.
    return {wanted.token,
            errno_text(core::base::is_utf8(change.path) ? change.path : core::base::url_escaped(change.path), error)};
  }
  return {wanted.token, ""};
}

}  // namespace io_real::host
