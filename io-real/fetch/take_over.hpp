// Validates the sandboxed worker's output and sets its ownership before it is installed. Symlinks are never followed.
#pragma once

#include <sys/types.h>

#include <cstdint>
#include <string>

namespace io_real::fetch {

struct Owner {
  uid_t uid = 0;
  gid_t gid = 0;
};

/// Recursively checks `name` in `folder`, clears setuid and other special bits and, if running as root, changes the
/// owner to `owner`. A `max_bytes` of 0 means unlimited. Returns an error message, or "" on success.
std::string take_over(int folder, const std::string& name, const Owner& owner, std::uint64_t max_bytes);

}  // namespace io_real::fetch
