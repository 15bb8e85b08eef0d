// What is mounted where, as proc(5) tells it.
#pragma once

#include <filesystem>
#include <string>
#include <string_view>
#include <vector>

namespace io_real::host {

struct Mount {
  std::string_view device;   // "98:0"
  std::string_view root;     // what of the file system is mounted: "/", of a bind mount a folder
  std::string_view point;    // "/sys/fs/cgroup"
  std::string_view type;     // "cgroup2"
  std::string_view source;   // "/dev/vda"
  std::string_view options;  // of the file system: "rw,freezer"
  bool is_shared = false;    // what is mounted below it is mounted in other namespaces, too
  bool is_slave = false;     // it is a namespace's copy, and what is mounted below it stays there
};

/// The lines of /proc/self/mountinfo, in their order: of two at one point, the later lies on top. Views into the text.
std::vector<Mount> parse_mountinfo(std::string_view text);

/// The text of /proc/self/mountinfo, at least up to the line of the mount that holds this descriptor's file. Each task
/// adds a line, so reading all of them for each task would take quadratic time.
std::string mountinfo_as_far_as(int descriptor);

/// A path of it as it is: spaces and the like are written as "\\040".
std::string unescape_mount_path(std::string_view path);

/// Whether anything is mounted below the folder now.
bool has_mounts_below(const std::filesystem::path& folder);

}  // namespace io_real::host
