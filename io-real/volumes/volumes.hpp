// Implements the helper process for volumes. Its subcommands are listed in core/world/volume_program.hpp.
#pragma once

#include "core/world/volume_program.hpp"

namespace io_real::volumes {

int volumes_main(int argc, char** argv);

}  // namespace io_real::volumes
