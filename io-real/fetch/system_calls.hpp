// A seccomp filter that blocks system calls that downloads do not need and kernel exploits often use.
#pragma once

#include <string>

namespace io_real::fetch {

/// Permanently applies the filter to this process and its children. Blocked calls fail with EPERM. Returns an error
/// message, or "" on success.
std::string forbid_system_calls();

}  // namespace io_real::fetch
