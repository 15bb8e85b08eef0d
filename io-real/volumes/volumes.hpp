// The helper process for volumes. core/world/volume_program.hpp lists what it does.
#pragma once

#include "core/world/volume_program.hpp"

namespace io_real::volumes {

int volumes_main(int argc, char** argv);

}  // namespace io_real::volumes
