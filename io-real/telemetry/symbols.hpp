// Function names for addresses of this process, from the symbol tables of its ELF files.
#pragma once

#include "io-real/telemetry/pprof.hpp"

namespace io_real::telemetry {

/// Fills `profile.functions` for the addresses in its samples. A stripped file names only what it exports.
void name_functions(Profile& profile);

}  // namespace io_real::telemetry
