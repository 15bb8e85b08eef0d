// Deep copy, merge and comparison of lists and maps.
#pragma once

#include <optional>

#include "core/template/function.hpp"
#include "core/template/value.hpp"

namespace core::templates {

/// Returns a copy that shares no map with `value`, or nullopt if the step budget runs out.
std::optional<Value> deep_copy(const Value& value, Context& context, std::size_t depth = 0);

/// Recursively fills the missing or empty entries of `into` with copies of the entries in `from`. If `override` is
/// true, non-empty entries of `from` also replace existing ones. Returns false if the step budget runs out.
bool merge(Map& into, const Map& from, bool override, Context& context, std::size_t depth = 0);

/// Whether both values have the same type and contents. Returns nullopt if the step budget runs out.
std::optional<bool> deep_equal(const Value& left, const Value& right, Context& context, std::size_t depth = 0);

}  // namespace core::templates
