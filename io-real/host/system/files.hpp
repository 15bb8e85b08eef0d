// Small files, whole: those of /proc and /sys, and our own records.
#pragma once

#include <sys/types.h>

#include <cstddef>
#include <cstdint>
#include <filesystem>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/world/error_code.hpp"
#include "io-real/host/system/fd.hpp"

namespace io_real::host {

inline constexpr std::size_t max_small_file_bytes = 4 * 1024 * 1024;

/// The bytes of a file, at most `limit` of them; nothing when it cannot be read.
std::optional<std::string> read_small_file(const std::string& path, std::size_t limit = max_small_file_bytes);

/// A file of one line (a sysfs value), without the white space around it; "" when it cannot be read.
std::string read_line(const std::string& path);

/// Writes all of `bytes` into an existing file (a cgroup's or sysfs control). False with errno set when refused.
bool write_control(const std::string& path, std::string_view bytes);

/// Writes all of `bytes` to a descriptor. False with errno set when some could not be written.
bool write_all(int fd, std::string_view bytes);

/// Puts `bytes` at `path` such that a reader, or whoever looks after a power loss, finds the old bytes or the new
/// ones. With `durable` the new ones are on the disk when it returns. False with errno set when it failed.
bool replace_file(const std::string& path, std::string_view bytes, bool durable);

/// Makes the entries of a folder survive a power loss. False with errno set when it failed.
bool sync_folder(const std::filesystem::path& path);

/// Opens `path`, which is relative, below the folder `root`. The kernel keeps the walk inside (RESOLVE_BENEATH, Linux
/// 5.6), links and races included. Empty with errno set when refused; EXDEV: it leads out. `mode` is for a file that is
/// made.
Fd open_below(int root, const std::string& path, int flags, mode_t mode = 0);

/// The same with any `resolve` flags of openat2(2). Work below an allocation uses Folder (folder.hpp) instead of these.
Fd open_within(int root, const std::string& path, int flags, mode_t mode, std::uint64_t resolve);

/// What is in a folder, as far as it can be listed.
std::vector<std::filesystem::path> paths_in(const std::filesystem::path& folder);

/// Whether `name` can be one component of a path: not empty, "." or "..", no '/' or NUL, at most 200 bytes.
bool is_plain_name(std::string_view name);

/// Whether an errno may be gone at the next attempt: a shortage, a full disk, an I/O error. Such an error says nothing
/// about the file or process that was asked for, so it must never be taken for "it is not there" or "it is not
/// allowed".
bool may_pass(int error);
/// The part of those that means too few descriptors, too little memory or too many processes.
bool lacks_resources(int error);

/// `prefix: what errno says`.
std::string errno_text(std::string_view prefix, int error);

/// An error as events carry it: a text for people, and a code for core.
struct Failure {
  std::string text;
  core::world::ErrorCode code{};
};
/// With the text of errno_text.
Failure errno_failure(std::string_view prefix, int error);

}  // namespace io_real::host
