#include "io-real/loop/log_file.hpp"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <filesystem>
#include <fstream>
#include <system_error>
#include <utility>
#include <vector>

#include "io-real/clock/clock.hpp"

namespace io_real::loop {
namespace fs = std::filesystem;
namespace {

bool is_open_as(int fd, const struct stat& file) {
  struct stat open{};
  return ::fstat(fd, &open) == 0 && open.st_dev == file.st_dev && open.st_ino == file.st_ino;
}

// Where the file system does not keep it, the time of the last write is the closest that is known.
core::WallTime creation_time(int fd) {
  struct statx status{};
  if (::statx(fd, "", AT_EMPTY_PATH, STATX_BTIME | STATX_MTIME, &status) != 0) return clock::wall_now();
  const bool has_birth = (status.stx_mask & STATX_BTIME) != 0 && status.stx_btime.tv_sec > 0;
  const auto& time = has_birth ? status.stx_btime : status.stx_mtime;
  return {time.tv_sec * 1'000'000'000 + time.tv_nsec};
}

}  // namespace

std::expected<std::unique_ptr<LogFile>, std::string> LogFile::open(LogFileConfig config) {
  config.path = config.current_file();
  std::unique_ptr<LogFile> made(new LogFile(std::move(config)));
  const fs::path path = made->config_.path;
  made->extension_ = path.has_extension() ? path.extension().string() : ".log";
  made->stem_ = (path.parent_path() / path.stem()).string();
  if (!made->reopen())
    return std::unexpected("Failed to setup logging: open " + path.string() + ": " +
                           std::generic_category().message(errno));
  return made;
}

// On failure, errno has the reason.
bool LogFile::reopen() {
  std::error_code error;
  if (const fs::path path = config_.path; path.has_parent_path()) fs::create_directories(path.parent_path(), error);
  if (error) {
    errno = error.value();
    return false;
  }
  // Names of jobs, addresses and errors are the operators' business, not everybody's.
  const int flags = O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC | O_NOCTTY;
  const int fd = ::open(config_.path.c_str(), flags | (config_.waits_for_reader ? 0 : O_NONBLOCK), config_.mode);
  struct stat status{};
  const bool is_open = fd >= 0 && ::fcntl(fd, F_SETFL, O_APPEND) == 0 && ::fstat(fd, &status) == 0;
  file_.reset(is_open ? ::fdopen(fd, "a") : nullptr);
  if (!file_) {
    if (fd >= 0) ::close(fd);
    return false;
  }
  is_regular_ = S_ISREG(status.st_mode);
  // Rotating /dev/stdout would rename that link.
  is_rotated_ = is_regular_ && !(fs::is_symlink(config_.path, error) &&
                                 (is_open_as(STDOUT_FILENO, status) || is_open_as(STDERR_FILENO, status)));
  bytes_ = is_regular_ ? static_cast<std::uint64_t>(status.st_size) : 0;
  is_name_synced_ = false;
  begun_ = creation_time(fd);
  // A failed write may have left half a line.
  if (bytes_ > 0)
    if (std::ifstream existing(config_.path); existing.seekg(-1, std::ios::end) && existing.get() != '\n')
      std::fputc('\n', file_.get());
  return true;
}

void LogFile::follow_path() {
  struct stat named{};
  if (::stat(config_.path.c_str(), &named) != 0) {
    if (errno == ENOENT) file_.reset();
  } else if (!is_open_as(::fileno(file_.get()), named)) {
    file_.reset();
  } else if (is_regular_ && std::fflush(file_.get()) == 0 && ::fstat(::fileno(file_.get()), &named) == 0) {
    bytes_ = static_cast<std::uint64_t>(named.st_size);
  }
}

void LogFile::write(core::WallTime at, std::string_view line) {
  if (file_) follow_path();
  // A file that could not be opened again (a full disk) is tried at each line, so that logs come back by themselves.
  if (!file_ && !reopen()) return;
  const bool too_old = config_.rotate_after.count() > 0 && at.unix_ns - begun_.unix_ns >= config_.rotate_after.count();
  const bool too_big = config_.rotate_bytes > 0 && bytes_ >= config_.rotate_bytes;
  if (is_rotated_ && bytes_ > 0 && (too_old || too_big)) rotate(at);
  if (!file_) return;
  if (bytes_ == 0) begun_ = at;
  std::fwrite(line.data(), 1, line.size(), file_.get());
  std::fputc('\n', file_.get());
  bytes_ += line.size() + 1;
}

void LogFile::flush() {
  if (file_) std::fflush(file_.get());
}

int LogFile::sync() {
  if (!file_ || std::fflush(file_.get()) != 0 || std::ferror(file_.get()) != 0 ||
      (is_regular_ && ::fdatasync(::fileno(file_.get())) != 0))
    return errno != 0 ? errno : EIO;
  if (!is_regular_ || std::exchange(is_name_synced_, true)) return 0;
  for (const char* up : {".", ".."}) {
    const int folder = ::open((fs::path(config_.path).parent_path() / up).c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC);
    if (folder < 0) continue;
    const int error = ::fsync(folder) == 0 || errno == EINVAL ? 0 : errno;
    ::close(folder);
    if (error != 0) return error;
  }
  return 0;
}

void LogFile::rotate(core::WallTime at) {
  file_.reset();
  std::error_code ignored;
  fs::rename(config_.path, stem_ + "-" + std::to_string(at.unix_ns) + extension_, ignored);
  reopen();
  prune();
}

void LogFile::prune() {
  if (config_.keep_files == 0) return;
  const auto prefix = fs::path(stem_).filename().string() + "-";
  const auto folder = fs::path(stem_).parent_path();
  std::vector<fs::path> rotated;
  std::error_code ignored;
  fs::directory_iterator at(folder.empty() ? fs::path(".") : folder, ignored);
  for (; !ignored && at != fs::directory_iterator(); at.increment(ignored)) {
    const auto name = at->path().filename().string();
    if (!name.starts_with(prefix) || !name.ends_with(extension_)) continue;
    const auto number = name.substr(prefix.size(), name.size() - prefix.size() - extension_.size());
    const bool is_ours = !number.empty() && number.find_first_not_of("0123456789") == std::string::npos;
    if (is_ours) rotated.push_back(at->path());
  }
  std::ranges::sort(rotated);  // by their time: the numbers are equally long
  while (rotated.size() > config_.keep_files) {
    fs::remove(rotated.front(), ignored);
    rotated.erase(rotated.begin());
  }
}

}  // namespace io_real::loop
