#include "io-real/fetch/unpack.hpp"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <optional>
#include <string_view>
#include <utility>
#include <vector>

#include "io-real/fetch/beneath.hpp"
#include "io-real/host/system/files.hpp"

namespace io_real::fetch {
namespace {

using host::errno_text;
using host::Fd;

constexpr std::size_t max_depth = 256;  // removing a tree needs one open descriptor per directory level

std::string_view kind_of(mode_t type) {
  return type == AE_IFCHR || type == AE_IFBLK ? "a device" : type == AE_IFIFO ? "a named pipe" : "a socket";
}

class Unpacker {
 public:
  Unpacker(const Archive& library, const Unpacking& what) : library_(library), what_(what) {}
  ~Unpacker() {
    if (archive_ != nullptr) library_.read_free(archive_);
  }
  Unpacker(const Unpacker&) = delete;
  Unpacker& operator=(const Unpacker&) = delete;
  std::string run();

 private:
  std::string open();
  std::string add(archive_entry* entry);
  std::string add_folder(const std::string& name, const std::vector<std::string>& path, archive_entry* entry);
  std::string add_link(const std::string& name, const Fd& folder, const std::string& last, const std::string& target);
  std::string add_hard_link(const std::string& name, const Fd& folder, const std::string& last,
                            const std::string& target);
  std::string add_file(const std::string& name, const Fd& folder, const std::string& last, archive_entry* entry);
  std::string copy_data(const std::string& name, const Fd& file, std::uint64_t declared_size);
  std::string problem() const;
  std::string too_large() const { return "archive larger than limit: " + std::to_string(what_.max_bytes) + " bytes"; }

  const Archive& library_;
  const Unpacking& what_;
  ::archive* archive_ = nullptr;
  Fd root_;
  std::uint64_t bytes_ = 0;
  std::uint64_t entries_ = 0;
  std::uint64_t files_ = 0;
  bool raw_ = false;  // a compressed file, not an archive
  // set last, because a directory's mode may block writes to it
  std::vector<std::pair<std::string, mode_t>> folder_modes_;
};

std::string Unpacker::problem() const {
  const char* const text = library_.error_string(archive_);
  return "the archive cannot be read: " + std::string(text != nullptr ? text : "damaged");
}

std::string Unpacker::open() {
  archive_ = library_.read_new();
  const std::string& type = what_.type;
  raw_ = type == "gz" || type == "bz2" || type == "xz" || type == "zst";
  if (raw_ && !what_.single_file)
    return type + "-compressed files can only unarchive to a single file: the artifact needs mode = \"file\"";
  // Detect compression from the contents, because file extensions are often wrong.
  library_.support_gzip(archive_);
  library_.support_bzip2(archive_);
  library_.support_xz(archive_);
  library_.support_zstd(archive_);
  if (raw_) library_.support_raw(archive_);
  if (type == "zip") library_.support_zip(archive_);
  if (!raw_ && type != "zip") library_.support_tar(archive_);
  constexpr std::size_t block = 64 * 1024;
  if (library_.open_filename(archive_, what_.archive.c_str(), block) != ARCHIVE_OK) return problem();
  const auto slash = what_.target.rfind('/');
  const std::string folder = what_.single_file ? what_.target.substr(0, slash) : what_.target;
  root_.reset(::open(folder.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC));
  return root_ ? "" : errno_text(folder, errno);
}

std::string Unpacker::run() {
  if (auto error = open(); !error.empty()) return error;
  archive_entry* entry = nullptr;
  int result = 0;
  while ((result = library_.next_header(archive_, &entry)) == ARCHIVE_OK || result == ARCHIVE_WARN) {
    if (what_.max_files != 0 && ++entries_ > what_.max_files)
      return "archive contains too many files: more than " + std::to_string(what_.max_files);
    if (raw_ && library_.filter_count(archive_) < 2) return "the file is not compressed, despite its extension";
    if (auto error = add(entry); !error.empty()) return error;
  }
  if (result != ARCHIVE_EOF) return problem();
  if (files_ == 0 && folder_modes_.empty()) return "empty archive";
  for (auto folder = folder_modes_.rbegin(); folder != folder_modes_.rend(); ++folder)
    if (const Fd opened = open_below(root_.get(), folder->first, O_RDONLY | O_DIRECTORY))
      ::fchmod(opened.get(), folder->second);
  return "";
}

std::string Unpacker::add(archive_entry* entry) {
  const char* text = library_.pathname(entry);
  if (text == nullptr) text = library_.pathname_utf8(entry);
  const std::string name = text != nullptr ? text : "";
  const mode_t type = library_.filetype(entry);
  if (what_.single_file) {
    if (type == AE_IFDIR || files_ > 0)
      return "expected a single file, but the archive contains a directory or a second file: " + name;
    const auto last = what_.target.substr(what_.target.rfind('/') + 1);
    if (type != 0 && type != AE_IFREG) return "expected a single file: " + name;
    return add_file(name, root_, last, entry);
  }
  if (name.starts_with('/')) return "archive entry has an absolute path: " + name;
  auto path = components_of(name);
  if (!path) return "entry contains '..': " + name;
  if (path->size() > max_depth) return "archive entry is nested too deeply: " + name;
  if (type == AE_IFDIR) return add_folder(name, *path, entry);
  if (path->empty()) return "archive entry has no name";
  const std::string last = std::move(path->back());
  path->pop_back();
  const Fd folder = make_folders(root_.get(), *path);
  if (!folder) return walk_error(name, errno);
  if (::unlinkat(folder.get(), last.c_str(), 0) != 0 && errno != ENOENT) return errno_text(name, errno);
  if (const char* const target = library_.hardlink(entry)) return add_hard_link(name, folder, last, target);
  if (type == AE_IFLNK) {
    const char* const target = library_.symlink(entry);
    return add_link(name, folder, last, target != nullptr ? target : "");
  }
  if (type != AE_IFREG) return "archive entry is " + std::string(kind_of(type)) + ": " + name;
  return add_file(name, folder, last, entry);
}

std::string Unpacker::add_folder(const std::string& name, const std::vector<std::string>& path, archive_entry* entry) {
  if (!make_folders(root_.get(), path)) return walk_error(name, errno);
  std::string joined = ".";
  for (const auto& one : path) joined += '/' + one;
  folder_modes_.emplace_back(std::move(joined), (library_.perm(entry) & 0777) | 0700);
  return "";
}

std::string Unpacker::add_link(const std::string& name, const Fd& folder, const std::string& last,
                               const std::string& target) {
  if (target.empty()) return "symlink has no target: " + name;
  ++files_;
  return ::symlinkat(target.c_str(), folder.get(), last.c_str()) == 0 ? "" : errno_text(name, errno);
}

std::string Unpacker::add_hard_link(const std::string& name, const Fd& folder, const std::string& last,
                                    const std::string& target) {
  auto path = components_of(target);
  if (!path || path->empty()) return "hard link points outside the archive: " + name + " -> " + target;
  const std::string target_name = std::move(path->back());
  path->pop_back();
  const Fd target_folder = make_folders(root_.get(), *path);
  struct stat status{};
  if (!target_folder || ::fstatat(target_folder.get(), target_name.c_str(), &status, AT_SYMLINK_NOFOLLOW) != 0 ||
      S_ISDIR(status.st_mode))
    return "hard link target is not a file in the archive: " + name + " -> " + target;
  ++files_;
  return ::linkat(target_folder.get(), target_name.c_str(), folder.get(), last.c_str(), 0) == 0
             ? ""
             : errno_text(name, errno);
}

std::string Unpacker::add_file(const std::string& name, const Fd& folder, const std::string& last,
                               archive_entry* entry) {
  const auto size = static_cast<std::uint64_t>(std::max<la_int64_t>(library_.size(entry), 0));
  if (what_.max_bytes != 0 && size > what_.max_bytes - std::min(what_.max_bytes, bytes_)) return too_large();
  const Fd file(::openat(folder.get(), last.c_str(), O_WRONLY | O_CREAT | O_EXCL | O_NOFOLLOW | O_CLOEXEC, 0600));
  if (!file) return errno_text(name, errno);
  ++files_;
  if (auto error = copy_data(name, file, size); !error.empty()) return error;
  const auto mode = static_cast<mode_t>(library_.perm(entry) & 0777);
  ::fchmod(file.get(), mode == 0 ? 0644 : mode | 0600);
  if (library_.mtime_is_set(entry) != 0) {
    const timespec times[2] = {{0, UTIME_OMIT}, {library_.mtime(entry), 0}};
    ::futimens(file.get(), times);
  }
  return "";
}

std::string Unpacker::copy_data(const std::string& name, const Fd& file, std::uint64_t declared_size) {
  const void* data = nullptr;
  std::size_t size = 0;
  la_int64_t offset = 0;
  std::uint64_t end = 0;
  int result = 0;
  while ((result = library_.data_block(archive_, &data, &size, &offset)) == ARCHIVE_OK || result == ARCHIVE_WARN) {
    // Holes count towards the limit, because a tiny sparse entry can declare any size.
    const std::uint64_t new_end = std::max(end, static_cast<std::uint64_t>(offset) + size);
    bytes_ += new_end - end;
    end = new_end;
    if (what_.max_bytes != 0 && bytes_ > what_.max_bytes) return too_large();
    if (::lseek(file.get(), offset, SEEK_SET) < 0 ||
        !host::write_all(file.get(), {static_cast<const char*>(data), size}))
      return errno_text(name, errno);
  }
  if (result != ARCHIVE_EOF) return problem() + " (" + name + ')';
  // libarchive returns no block for a hole at the end of a sparse file, so extend the file to its declared size.
  // add_file has already checked that size against the limit.
  const std::uint64_t whole = std::max(end, declared_size);
  bytes_ += whole - end;
  return ::ftruncate(file.get(), static_cast<off_t>(whole)) == 0 ? "" : errno_text(name, errno);
}

}  // namespace

std::string unpack(const Archive& library, const Unpacking& what) { return Unpacker(library, what).run(); }

}  // namespace io_real::fetch
