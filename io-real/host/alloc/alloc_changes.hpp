// Carries out ChangeAllocFiles. No link is followed, so names that another node made up cannot lead anywhere else.
#pragma once

#include <filesystem>

#include "core/world/work.hpp"

namespace io_real::host {

core::world::TaskFileWritten change_alloc_files(const std::filesystem::path& alloc_dir,
                                                const core::world::ChangeAllocFiles& wanted);

}  // namespace io_real::host
