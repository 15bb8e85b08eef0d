#include "io-real/fetch/take_over.hpp"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>

#include "io-real/host/system/fd.hpp"
#include "io-real/host/system/files.hpp"
#include "io-real/host/system/folder.hpp"

namespace io_real::fetch {
namespace {

using host::errno_text;
using host::Fd;

class TakeOver {
 public:
  TakeOver(const Owner& owner, std::uint64_t max_bytes) : owner_(owner), max_bytes_(max_bytes) {}
  std::string visit(int folder, const std::string& name, const std::string& path);

 private:
  std::string visit_folder(int folder, const std::string& name, const std::string& path);

  Owner owner_;
  std::uint64_t max_bytes_;
  std::uint64_t bytes_ = 0;
};

std::string TakeOver::visit(int folder, const std::string& name, const std::string& path) {
  struct stat status{};
  if (::fstatat(folder, name.c_str(), &status, AT_SYMLINK_NOFOLLOW) != 0) return errno_text(path, errno);
  std::string error;
  if (S_ISLNK(status.st_mode))
    error = path.empty() ? "the artifact is a symlink" : "";
  else if (S_ISDIR(status.st_mode))
    error = visit_folder(folder, name, path);
  else if (!S_ISREG(status.st_mode))
    error = "the artifact contains a device or pipe: " + path;
  else if (bytes_ += static_cast<std::uint64_t>(status.st_size); max_bytes_ != 0 && bytes_ > max_bytes_)
    error = "the artifact is larger than the limit of " + std::to_string(max_bytes_) + " bytes";
  if (!error.empty()) return error;
  if (::geteuid() == 0 && ::fchownat(folder, name.c_str(), owner_.uid, owner_.gid, AT_SYMLINK_NOFOLLOW) != 0)
    return errno_text("failed to chown artifact: " + path, errno);
  const mode_t rights = status.st_mode & 0777;
  if (!S_ISLNK(status.st_mode) && (status.st_mode & 07777) != rights &&
      ::fchmodat(folder, name.c_str(), rights, 0) != 0)
    return errno_text("chmod " + path, errno);
  return "";
}

std::string TakeOver::visit_folder(int folder, const std::string& name, const std::string& path) {
  const Fd inner(::openat(folder, name.c_str(), O_RDONLY | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC));
  if (!inner) return errno_text(path, errno);
  for (const auto& one : host::names_in(inner.get()))
    if (auto error = visit(inner.get(), one, path.empty() ? one : path + '/' + one); !error.empty()) return error;
  return "";
}

}  // namespace

std::string take_over(int folder, const std::string& name, const Owner& owner, std::uint64_t max_bytes) {
  return TakeOver(owner, max_bytes).visit(folder, name, "");
}

}  // namespace io_real::fetch
