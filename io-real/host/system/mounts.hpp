// Parses the mount table (mountinfo in proc(5)).
#pragma once

#include <filesystem>
#include <string>
#include <string_view>
#include <vector>

namespace io_real::host {

struct Mount {
  std::string_view device;   // major and minor device number, such as "98:0"
  std::string_view root;     // "/", or the source directory of a bind mount
  std::string_view point;    // mount point, such as "/sys/fs/cgroup"
  std::string_view type;     // file system type, such as "cgroup2"
  std::string_view source;   // mount source, such as "/dev/vda"
  std::string_view options;  // superblock options: "rw,freezer"
  bool is_shared = false;    // submounts propagate to other namespaces
  bool is_slave = false;     // submounts propagate into this mount from its master, but not back
};

/// Parses /proc/self/mountinfo in order; a later mount at the same point is on top. The results are views into `text`.
std::vector<Mount> parse_mountinfo(std::string_view text);

/// Reads /proc/self/mountinfo until it reaches the mount that contains the descriptor's file. Each task adds a line to
/// mountinfo, so reading all of it for every task would take quadratic time.
std::string mountinfo_as_far_as(int descriptor);

/// Decodes the octal escapes in a mountinfo path, such as "\\040" for a space.
std::string unescape_mount_path(std::string_view path);

/// Returns true if anything is currently mounted below the directory.
bool has_mounts_below(const std::filesystem::path& folder);

}  // namespace io_real::host
