// Type unification for collections and conditionals.
#pragma once

#include <optional>

#include "core/hcl/value.hpp"

namespace core::hcl {

/// Converts the values to their narrowest common type, as cty does. For example, numbers mixed with strings become
/// strings, also inside lists and objects. Null matches any type. Returns nullopt if there is no common type.
std::optional<Value::List> unify(const Value::List& values);

}  // namespace core::hcl
