#include "io-real/host/system/mounts.hpp"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>

#include "io-real/host/system/files.hpp"

namespace io_real::host {
namespace {

/// Returns the bytes before `end`, and removes them and the delimiter from `rest`.
std::string_view take(std::string_view& rest, char end) {
  const auto length = std::min(rest.find(end), rest.size());
  const auto taken = rest.substr(0, length);
  rest.remove_prefix(std::min(length + 1, rest.size()));
  return taken;
}

}  // namespace

std::vector<Mount> parse_mountinfo(std::string_view text) {
  std::vector<Mount> mounts;
  while (!text.empty()) {
    // Each line has the form "36 35 98:0 root mount-point options ... - type source super-options".
    auto line = take(text, '\n');
    const auto dash = line.find(" - ");
    if (dash == std::string_view::npos) continue;
    auto tail = line.substr(dash + 3);
    line = line.substr(0, dash);
    for (int ids = 0; ids < 2; ++ids) take(line, ' ');
    Mount mount;
    mount.device = take(line, ' ');
    mount.root = take(line, ' ');
    mount.point = take(line, ' ');
    mount.is_shared = line.find(" shared:") != std::string_view::npos;
    mount.is_slave = line.find(" master:") != std::string_view::npos;
    mount.type = take(tail, ' ');
    mount.source = take(tail, ' ');
    mount.options = tail;
    mounts.push_back(mount);
  }
  return mounts;
}

std::string mountinfo_as_far_as(int descriptor) {
  struct statx status{};
  const bool is_known = ::statx(descriptor, "", AT_EMPTY_PATH, STATX_MNT_ID, &status) == 0 &&
                        (status.stx_mask & STATX_MNT_ID) != 0;  // since Linux 5.8
  const std::string line_start = '\n' + std::to_string(status.stx_mnt_id) + ' ';
  const Fd file(::open("/proc/self/mountinfo", O_RDONLY | O_CLOEXEC));
  std::string text = "\n";
  char buffer[1024];
  std::size_t line = std::string::npos;
  ssize_t count = -1;
  while (file && (count = ::read(file.get(), buffer, sizeof buffer)) > 0) {
    const std::size_t from = text.size() - std::min(text.size(), line_start.size());
    text.append(buffer, static_cast<std::size_t>(count));
    if (is_known && line == std::string::npos) line = text.find(line_start, from);
    if (line == std::string::npos) continue;
    if (const auto end = text.find('\n', line + 1); end != std::string::npos) return text.substr(0, end + 1);
  }
  return count < 0 ? "" : text;
}

std::string unescape_mount_path(std::string_view path) {
  std::string text;
  while (!path.empty()) {
    const bool escaped = path.size() >= 4 && path[0] == '\\';
    text += escaped ? static_cast<char>((path[1] - '0') * 64 + (path[2] - '0') * 8 + (path[3] - '0')) : path[0];
    path.remove_prefix(escaped ? 4 : 1);
  }
  return text;
}

bool has_mounts_below(const std::filesystem::path& folder) {
  std::error_code ignored;
  const std::string below = std::filesystem::canonical(folder, ignored).string() + "/";
  const std::string text = read_small_file("/proc/self/mountinfo", 64 << 20).value_or("");
  return std::ranges::any_of(parse_mountinfo(text),
                             [&](const Mount& mount) { return unescape_mount_path(mount.point).starts_with(below); });
}

}  // namespace io_real::host
