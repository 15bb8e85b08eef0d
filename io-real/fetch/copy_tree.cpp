#include "io-real/fetch/copy_tree.hpp"

#include <fcntl.h>
#include <sys/sendfile.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <climits>

#include "io-real/host/system/fd.hpp"
#include "io-real/host/system/files.hpp"
#include "io-real/host/system/folder.hpp"

namespace io_real::fetch {
namespace {

using host::Fd;

bool copy_bytes(const Fd& from, const Fd& to) {
  constexpr std::size_t block = 16 * 1024 * 1024;
  while (true) {
    const auto count = ::sendfile(to.get(), from.get(), nullptr, block);
    if (count == 0) return true;
    if (count < 0 && errno != EINTR) return false;
  }
}

bool copy_link(int from, int to, const char* name) {
  char target[PATH_MAX];
  const auto size = ::readlinkat(from, name, target, sizeof target - 1);
  if (size < 0) return false;
  target[size] = '\0';
  return ::symlinkat(target, to, name) == 0;
}

bool copy(int from, int to, const std::string& name) {
  struct stat status{};
  if (::fstatat(from, name.c_str(), &status, AT_SYMLINK_NOFOLLOW) != 0) return false;
  if (S_ISLNK(status.st_mode)) {
    if (!copy_link(from, to, name.c_str())) return false;
    return ::fchownat(to, name.c_str(), status.st_uid, status.st_gid, AT_SYMLINK_NOFOLLOW) == 0;
  }
  const bool is_folder = S_ISDIR(status.st_mode);
  const Fd source(::openat(from, name.c_str(), O_RDONLY | O_NOFOLLOW | O_CLOEXEC));
  if (!source || (is_folder && ::mkdirat(to, name.c_str(), 0700) != 0)) return false;
  const int flags = is_folder ? O_RDONLY | O_DIRECTORY : O_WRONLY | O_CREAT | O_EXCL;
  const Fd target(::openat(to, name.c_str(), flags | O_NOFOLLOW | O_CLOEXEC, 0600));
  if (!target || (!is_folder && !copy_bytes(source, target))) return false;
  if (is_folder)
    for (const auto& one : host::names_in(source.get()))
      if (!copy(source.get(), target.get(), one)) return false;
  const timespec times[2] = {status.st_atim, status.st_mtim};
  return ::fchown(target.get(), status.st_uid, status.st_gid) == 0 &&
         ::fchmod(target.get(), status.st_mode & 0777) == 0 && ::futimens(target.get(), times) == 0;
}

}  // namespace

std::string copy_tree(int from, int to, const std::string& name) {
  return copy(from, to, name) ? "" : host::errno_text("copy", errno);
}

}  // namespace io_real::fetch
