// File access below a directory that may contain untrusted symlinks. The kernel confines path resolution
// (RESOLVE_BENEATH).
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "io-real/host/system/files.hpp"

namespace io_real::fetch {

/// Splits a relative path, dropping "." and empty components. Returns nullopt if it is absolute or contains ".." or a
/// NUL.
std::optional<std::vector<std::string>> components_of(std::string_view path);

using host::open_below;

/// Opens a directory below `root`, creating missing components with mode 0755. For use by the sandboxed process in its
/// staging area. Returns an empty Fd and sets errno on failure.
host::Fd make_folders(int root, const std::vector<std::string>& components);

/// Formats a path resolution error. EXDEV means that a symlink escapes the directory.
std::string walk_error(std::string_view path, int error);

}  // namespace io_real::fetch
