// Gives a task without an isolated root its own /etc/resolv.conf, in a mount namespace that is otherwise the host's.
#pragma once

#include <string>

namespace io_real::host {

/// Moves the calling process into a new mount namespace and mounts `file` there. On shared mounts, which are systemd's
/// default, later mounts still propagate to and from the host. Returns false and sets errno on failure.
bool use_own_resolver(const std::string& file);

}  // namespace io_real::host
