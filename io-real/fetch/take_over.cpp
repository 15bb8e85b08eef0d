#include "io-real/fetch/take_over.hpp"

#include <fcntl.h>
#include <linux/openat2.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <climits>
#include <string_view>

#include "io-real/fetch/beneath.hpp"
#include "io-real/host/system/fd.hpp"
#include "io-real/host/system/files.hpp"
#include "io-real/host/system/folder.hpp"

namespace io_real::fetch {
namespace {

using host::errno_text;
using host::Fd;

// Whether a link that leads to nothing would at least lead to nothing within.
bool stays_within(std::string_view path, std::string_view target) {
  if (target.starts_with('/')) return false;
  std::string whole(path.substr(0, path.rfind('/') + 1));
  whole += target;
  long depth = 0;
  for (std::string_view rest = whole; !rest.empty();) {
    const auto one = rest.substr(0, rest.find('/'));
    rest.remove_prefix(std::min(rest.size(), one.size() + 1));
    if (one == "..") --depth;
    if (!one.empty() && one != "." && one != "..") ++depth;
    if (depth < 0) return false;
  }
  return true;
}

// The part of a link's target up to its last "..", from the artifact's top; empty if it has none.
std::string way_up(std::string_view path, std::string_view target) {
  const std::string whole = '/' + std::string(target) + '/';
  const auto last = whole.rfind("/../");
  if (last == std::string::npos) return "";
  return "./" + std::string(path.substr(0, path.rfind('/') + 1)) + whole.substr(0, last + 3);
}

class TakeOver {
 public:
  TakeOver(const Owner& owner, std::uint64_t max_bytes) : owner_(owner), max_bytes_(max_bytes) {}
  std::string run(int folder, const std::string& name);

 private:
  std::string visit(int folder, const std::string& name, const std::string& path);
  std::string visit_folder(int folder, const std::string& name, const std::string& path);
  std::string check_link(int folder, const std::string& name, const std::string& path) const;

  Owner owner_;
  std::uint64_t max_bytes_;
  std::uint64_t bytes_ = 0;
  Fd root_;  // of the artifact, when it is a folder
};

std::string TakeOver::run(int folder, const std::string& name) {
  root_.reset(::openat(folder, name.c_str(), O_RDONLY | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC));
  return visit(folder, name, "");
}

std::string TakeOver::visit(int folder, const std::string& name, const std::string& path) {
  struct stat status{};
  if (::fstatat(folder, name.c_str(), &status, AT_SYMLINK_NOFOLLOW) != 0) return errno_text(path, errno);
  std::string error;
  if (S_ISLNK(status.st_mode))
    error = check_link(folder, name, path);
  else if (S_ISDIR(status.st_mode))
    error = visit_folder(folder, name, path);
  else if (!S_ISREG(status.st_mode))
    error = "the artifact holds a device or pipe: " + path;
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

std::string TakeOver::check_link(int folder, const std::string& name, const std::string& path) const {
  char target[PATH_MAX];
  const auto size = ::readlinkat(folder, name.c_str(), target, sizeof target);
  if (size < 0) return errno_text(path, errno);
  const std::string_view text(target, static_cast<std::size_t>(size));
  const bool leads_on = root_ && open_below(root_.get(), path, O_PATH);
  const bool leads_out = !leads_on && (!root_ || errno == EXDEV || !stays_within(path, text));
  // "a/.." stays inside only while `a` is a directory. Another artifact may bring a link of that name, before or later.
  const std::string up = way_up(path, text);
  const bool goes_up_safely = up.empty() || (root_ && host::open_within(root_.get(), up, O_PATH | O_DIRECTORY, 0,
                                                                        RESOLVE_BENEATH | RESOLVE_NO_SYMLINKS));
  if (!leads_out && goes_up_safely) return "";
  return "artifact includes symlink that resolves outside of sandbox: " + path + " -> " + std::string(text);
}

}  // namespace

std::string take_over(int folder, const std::string& name, const Owner& owner, std::uint64_t max_bytes) {
  return TakeOver(owner, max_bytes).run(folder, name);
}

}  // namespace io_real::fetch
