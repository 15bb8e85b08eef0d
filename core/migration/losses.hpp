// Sorts what an import leaves behind into kinds, so that an operator can agree to each kind separately.
#pragma once

#include <array>
#include <string_view>

namespace core::migration {

inline constexpr std::array<std::string_view, 6> loss_kinds{"derived-tokens", "enterprise", "fields",
                                                            "keys",           "locks",      "records"};

/// `entry` is an element of a `left_behind` list. Returns one of `loss_kinds`.
std::string_view kind_of_loss(std::string_view entry);

}  // namespace core::migration
