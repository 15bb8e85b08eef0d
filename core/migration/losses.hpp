// Sorts what an import leaves behind into kinds, so that an operator can agree to each kind separately.
#pragma once

#include <array>
#include <string>
#include <string_view>

namespace core::migration {

inline constexpr std::array<std::string_view, 6> loss_kinds{"derived-tokens", "enterprise", "fields",
                                                            "keys",           "locks",      "records"};

struct Loss {
  std::string_view kind;     // one of `loss_kinds`
  std::string text;          // "object: reason"
  std::string record{};      // Nomad's name for the type of the record
  std::string name_space{};  // this and `job` are set if it concerns one job
  std::string job{};
};

/// Returns what follows from a loss of this kind, and how to avoid it.
std::string_view remedy_for_loss(std::string_view kind);

/// Returns the kind of an entry of a `left_behind` list. Prefer `NomadState::losses`.
std::string_view kind_of_loss(std::string_view entry);

}  // namespace core::migration
