// Formats HCL with two-space indentation and aligned `=` signs and comments.
#pragma once

#include <string>

#include "core/hcl/source.hpp"

namespace core::hcl {

/// Returns `source` formatted as by `nomad fmt`. Changes only whitespace outside strings, heredocs and comments. If the
/// source does not parse, the resulting whitespace is unspecified.
std::string formatted(const Source& source);

}  // namespace core::hcl
