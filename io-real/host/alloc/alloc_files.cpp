#include "io-real/host/alloc/alloc_files.hpp"

#include <dirent.h>
#include <fcntl.h>
#include <strings.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <climits>
#include <expected>
#include <utility>

#include "io-real/host/system/fd.hpp"
#include "io-real/host/system/files.hpp"
#include "io-real/host/system/folder.hpp"

namespace io_real::host {
namespace {

namespace fs = std::filesystem;
using core::world::AllocDirListed;
using core::world::AllocFile;
using core::world::AllocFileRead;

// `<task>/secrets/...` and `<task>/private/...`; the shared folder `alloc` may have folders of these names.
bool is_secret(const fs::path& inside) {
  auto part = inside.begin();
  if (part == inside.end() || *part == "alloc") return false;
  ++part;
  if (part == inside.end()) return false;
  // In any letter case: the file system may ignore it.
  return ::strcasecmp(part->c_str(), "secrets") == 0 || ::strcasecmp(part->c_str(), "private") == 0;
}

// What it arrived at, not what was asked for, tells whether it is a secret: a link may point there.
std::expected<Fd, Failure> open_inside(const fs::path& alloc_dir, const std::string& alloc_id, const std::string& asked,
                                       int flags) {
  if (!is_plain_name(alloc_id)) return std::unexpected(Failure{"unknown allocation"});
  if (asked.size() >= PATH_MAX || asked.find('\0') != std::string::npos)
    return std::unexpected(Failure{"the path is too long or contains a NUL byte"});
  const Folder root = Folder::of_allocation(alloc_dir, alloc_id);
  if (!root) return std::unexpected(errno_failure("open " + alloc_id, errno));
  std::string path = asked.substr(std::min(asked.find_first_not_of('/'), asked.size()));
  if (path.empty()) path = ".";

  Fd file = root.open(path, O_RDONLY | O_NONBLOCK | O_NOCTTY | flags);
  if (!file && errno == EXDEV) return std::unexpected(Failure{"Path escapes the alloc directory"});
  if (!file) return std::unexpected(errno_failure("open " + asked, errno));
  const std::string arrived = root.path_of(file);
  struct stat top{};
  struct stat status{};
  const bool is_top = ::fstat(root.get(), &top) == 0 && ::fstat(file.get(), &status) == 0 &&
                      top.st_dev == status.st_dev && top.st_ino == status.st_ino;
  // A path too long to be known could be any.
  if (arrived.empty() && !is_top) return std::unexpected(Failure{"Path escapes the alloc directory"});
  if (is_secret(arrived)) return std::unexpected(Failure{"Reading secret file prohibited: " + asked});
  return file;
}

// Go's os.FileMode in text: a letter for what is not a plain file, then for sticky and the like, then the rights.
std::string go_file_mode(mode_t mode) {
  std::string text;
  if (S_ISDIR(mode)) text += 'd';
  if (S_ISLNK(mode)) text += 'L';
  if (S_ISBLK(mode) || S_ISCHR(mode)) text += 'D';
  if (S_ISFIFO(mode)) text += 'p';
  if (S_ISSOCK(mode)) text += 'S';
  if ((mode & S_ISUID) != 0) text += 'u';
  if ((mode & S_ISGID) != 0) text += 'g';
  if (S_ISCHR(mode)) text += 'c';
  if ((mode & S_ISVTX) != 0) text += 't';
  if (text.empty()) text = "-";
  constexpr std::string_view rights = "rwxrwxrwx";
  for (std::size_t i = 0; i < rights.size(); ++i) text += (mode & (0400u >> i)) != 0 ? rights[i] : '-';
  return text;
}

AllocFile describe(std::string name, const struct stat& status) {
  return {.name = std::move(name),
          .is_dir = S_ISDIR(status.st_mode),
          .size = static_cast<std::uint64_t>(status.st_size),
          .file_mode = go_file_mode(status.st_mode),
          .mod_time = {status.st_mtim.tv_sec * 1'000'000'000LL + status.st_mtim.tv_nsec},
          .uid = status.st_uid,
          .gid = status.st_gid,
          .link = {}};
}

}  // namespace

AllocFileRead read_alloc_file(const fs::path& alloc_dir, const core::world::ReadAllocFile& read) {
  AllocFileRead answer{.token = read.token, .bytes = "", .file_size = 0, .error = ""};
  const auto fail = [&](std::string text) {
    answer.error = std::move(text);
    return answer;
  };
  const auto file = open_inside(alloc_dir, read.alloc_id, read.path, 0);
  if (!file) return {.token = read.token, .error = file.error().text, .code = file.error().code};
  struct stat status{};
  if (::fstat(file->get(), &status) != 0) return fail(errno_text("stat " + read.path, errno));
  if (S_ISDIR(status.st_mode)) return fail(errno_text("read " + read.path, EISDIR));
  if (!S_ISREG(status.st_mode)) return fail("read " + read.path + ": not a regular file");
  answer.file_size = static_cast<std::uint64_t>(status.st_size);
  if (read.offset >= answer.file_size) return answer;

  answer.bytes.resize(std::min({read.limit, core::world::max_alloc_file_read, answer.file_size - read.offset}));
  std::size_t got = 0;
  while (got < answer.bytes.size()) {
    const auto count = ::pread(file->get(), answer.bytes.data() + got, answer.bytes.size() - got,
                               static_cast<off_t>(read.offset + got));
    if (count < 0 && errno == EINTR) continue;
    if (count < 0) return answer.bytes.clear(), fail(errno_text("read " + read.path, errno));
    if (count == 0) break;  // it has been cut since
    got += static_cast<std::size_t>(count);
  }
  answer.bytes.resize(got);
  return answer;
}

AllocDirListed list_alloc_dir(const fs::path& alloc_dir, const core::world::ListAllocDir& list) {
  AllocDirListed answer{.token = list.token, .files = {}, .error = ""};
  auto folder = open_inside(alloc_dir, list.alloc_id, list.path, O_DIRECTORY);
  if (!folder) return {.token = list.token, .error = folder.error().text, .code = folder.error().code};
  const int number = folder->get();
  DIR* const directory = ::fdopendir(number);
  if (directory == nullptr) return answer.error = errno_text("open " + list.path, errno), answer;
  folder->release();  // closedir closes it
  while (const dirent* entry = ::readdir(directory)) {
    const std::string name = entry->d_name;
    struct stat status{};
    if (name == "." || name == ".." || ::fstatat(number, name.c_str(), &status, AT_SYMLINK_NOFOLLOW) != 0) continue;
    if (answer.files.size() == max_listed_files) {
      answer.files.clear();
      answer.error = "the directory has more than " + std::to_string(max_listed_files) + " entries";
      break;
    }
    AllocFile& file = answer.files.emplace_back(describe(name, status));
    char target[PATH_MAX];
    const auto length = S_ISLNK(status.st_mode) ? ::readlinkat(number, name.c_str(), target, sizeof target) : 0;
    if (length > 0) file.link.assign(target, static_cast<std::size_t>(length));
  }
  ::closedir(directory);
  std::ranges::sort(answer.files, {}, &AllocFile::name);
  return answer;
}

}  // namespace io_real::host
