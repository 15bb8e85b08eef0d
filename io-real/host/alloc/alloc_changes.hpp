// Implements ChangeAllocFiles. Symlinks are never followed, so paths supplied by another node cannot escape.
#pragma once

#include <filesystem>

#include "core/world/work.hpp"

namespace io_real::host {

core::world::TaskFileWritten change_alloc_files(const std::filesystem::path& alloc_dir,
                                                const core::world::ChangeAllocFiles& wanted);

}  // namespace io_real::host
