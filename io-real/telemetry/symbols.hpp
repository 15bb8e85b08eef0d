// Resolves addresses in this process to function names, using the symbol tables of its ELF files.
#pragma once

#include "io-real/telemetry/pprof.hpp"

namespace io_real::telemetry {

/// Fills `profile.functions` for the addresses in its samples. In a stripped file, only exported functions are found.
void name_functions(Profile& profile);

}  // namespace io_real::telemetry
