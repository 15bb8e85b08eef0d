// Glob matching with `*`, for datacenters, namespaces and policies.
#pragma once

#include <string_view>

namespace core::base {

/// True when `name` is `pattern` with each `*` replaced by some text, which may be empty.
bool matches_glob(std::string_view pattern, std::string_view name);

}  // namespace core::base
