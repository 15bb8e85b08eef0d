// Files below a folder that others may have filled with links: the kernel keeps each walk inside (RESOLVE_BENEATH).
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "io-real/host/system/files.hpp"

namespace io_real::fetch {

/// The components of a relative path, without "." and empty ones. Nothing, when it is absolute, goes up by "..", or
/// holds a NUL.
std::optional<std::vector<std::string>> components_of(std::string_view path);

using host::open_below;

/// For the confined process, in its own workplace: opens a folder below `root` and makes what of it is not there, with
/// mode 0755. Empty with errno set.
host::Fd make_folders(int root, const std::vector<std::string>& components);

/// Why a walk failed, in words: EXDEV says that a link leads out.
std::string walk_error(std::string_view path, int error);

}  // namespace io_real::fetch
