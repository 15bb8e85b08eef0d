#include "io-real/host/supervisor/rotated_log.hpp"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <charconv>
#include <utility>
#include <vector>

#include "io-real/host/system/folder.hpp"

namespace io_real::host {
namespace {

constexpr std::uint64_t max_links_passed_over = 16;
constexpr std::uint64_t longest_whole_line = std::uint64_t{32} * 1024;
constexpr std::size_t max_refused_bytes = std::size_t{64} * 1024;

std::uint64_t newest_index(const std::vector<std::string>& files, const std::string& name) {
  std::uint64_t newest = 0;
  const std::string prefix = name + '.';
  for (std::string_view file : files) {
    if (!file.starts_with(prefix)) continue;
    file.remove_prefix(prefix.size());
    std::uint64_t index = 0;
    const auto [end, error] = std::from_chars(file.data(), file.data() + file.size(), index);
    if (error == std::errc{} && end == file.data() + file.size()) newest = std::max(newest, index);
  }
  return newest;
}

}  // namespace

RotatedLog::RotatedLog(std::string folder, std::string name, Limits limits)
    : folder_path_(std::move(folder)), name_(std::move(name)), limits_(limits) {
  limits_.max_files = std::max<std::uint32_t>(limits_.max_files, 1);
  limits_.max_file_bytes = std::max<std::uint64_t>(limits_.max_file_bytes, 1);
  open_file();
}

bool RotatedLog::open_folder() {
  Fd folder(::open(folder_path_.c_str(), O_PATH | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC));
  const auto files = folder ? list_folder(folder.get()) : std::nullopt;
  if (!files) return false;
  folder_ = std::move(folder);
  index_ = newest_index(*files, name_);
  return true;
}

std::string RotatedLog::file_name(std::uint64_t index) const { return name_ + '.' + std::to_string(index); }

void RotatedLog::open_file() {
  file_bytes_ = 0;
  if (!folder_ && !open_folder()) return;
  for (const auto last_try = index_ + max_links_passed_over;; ++index_) {
    file_.reset(::openat(folder_.get(), file_name(index_).c_str(),
                         O_WRONLY | O_APPEND | O_CREAT | O_CLOEXEC | O_NOFOLLOW | O_NONBLOCK, 0644));
    struct stat status{};
    const bool known = file_ && ::fstat(file_.get(), &status) == 0;
    if (known && S_ISREG(status.st_mode) && status.st_nlink <= 1) {
      file_bytes_ = static_cast<std::uint64_t>(status.st_size);
      return;
    }
    // Reject symlinks and hard links. The task controls this directory and could otherwise redirect our writes.
    const bool is_link = known || (!file_ && errno == ELOOP);
    file_.reset();
    if (!is_link || index_ == last_try) return;
  }
}

RotatedLog::End RotatedLog::end() const {
  struct stat status{};
  const bool known = file_ && ::fstat(file_.get(), &status) == 0;
  return {index_, known ? static_cast<std::uint64_t>(status.st_size) : 0};
}

void RotatedLog::remove_old() const {
  if (index_ < limits_.max_files) return;
  // Delete the expired files from newest to oldest. Stop at the first missing file, because the older ones were already
  // deleted.
  for (auto kept_from = index_ - limits_.max_files + 1; kept_from > 0; --kept_from)
    if (::unlinkat(folder_.get(), file_name(kept_from - 1).c_str(), 0) != 0) return;
}

// Returns the prefix of `bytes` to write to the current file: as many whole lines as fit, or part of a line that is
// larger than a file. Programs often write blocks that end mid-line. When the file is nearly full, the rest of such a
// line may not fit, so the line goes to the next file.
std::string_view RotatedLog::part_for_this_file(std::string_view bytes) const {
  const auto part = bytes.substr(0, limits_.max_file_bytes - file_bytes_);
  const std::uint64_t room_after = limits_.max_file_bytes - file_bytes_ - part.size();
  const bool is_near_the_end = room_after < std::min(longest_whole_line, limits_.max_file_bytes / 4);
  if (part.size() == bytes.size() && !is_near_the_end) return part;
  if (const auto line_end = part.rfind('\n'); line_end != std::string_view::npos) return part.substr(0, line_end + 1);
  return at_line_start_ && file_bytes_ > 0 ? std::string_view{} : part;
}

// Returns the bytes that could not be written.
std::string_view RotatedLog::append(std::string_view bytes) {
  if (!file_) open_file();
  while (file_ && !bytes.empty()) {
    if (file_bytes_ >= limits_.max_file_bytes) {
      ++index_;
      open_file();
      remove_old();
      continue;
    }
    const auto part = part_for_this_file(bytes);
    const auto count = part.empty() ? 0 : ::write(file_.get(), part.data(), part.size());
    if (count < 0 && errno == EINTR) continue;
    if (count <= 0 && !part.empty()) break;
    const auto written = static_cast<std::size_t>(count);
    const bool is_full = written == part.size() && written < bytes.size();
    file_bytes_ = is_full ? limits_.max_file_bytes : file_bytes_ + written;
    if (written > 0) at_line_start_ = part[written - 1] == '\n';
    bytes.remove_prefix(written);
  }
  return bytes;
}

void RotatedLog::write(std::string_view bytes) {
  refused_ = std::string(append(refused_));
  const std::string_view left = refused_.empty() ? append(bytes) : bytes;
  refused_ += left.substr(0, max_refused_bytes - refused_.size());
}

}  // namespace io_real::host
