// wall_time_text() without heap memory, for lists that have thousands of times.
#pragma once

#include <array>
#include <string_view>

#include "core/base/time.hpp"

namespace core::describe {

using WallTimeText = std::array<char, 30>;
/// The result may point into `room`.
std::string_view wall_time_text(WallTime time, WallTimeText& room);

}  // namespace core::describe
