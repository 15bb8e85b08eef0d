// Copies a file or directory tree, for artifacts that cannot be moved because the destination is on another mount.
#pragma once

#include <string>

namespace io_real::fetch {

/// Recursively copies `name` from directory `from` to directory `to`, preserving owners and modes. The target must not
/// exist, and take_over must have checked the tree. Returns an error message, or "" on success.
std::string copy_tree(int from, int to, const std::string& name);

}  // namespace io_real::fetch
