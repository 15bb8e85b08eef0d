// The released header core/state/packing.hpp. Its functions are now in core/model/packing.hpp.
#pragma once

#include "core/model/packing.hpp"

namespace core::state {
using model::pack;           // NOLINT(misc-unused-using-decls)
using model::pack_number;    // NOLINT(misc-unused-using-decls)
using model::unpack;         // NOLINT(misc-unused-using-decls)
using model::unpack_number;  // NOLINT(misc-unused-using-decls)
}  // namespace core::state
