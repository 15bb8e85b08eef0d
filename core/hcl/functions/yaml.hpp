// YAML support for `yamlencode` and `yamldecode`.
#pragma once

#include <string>

#include "core/hcl/function.hpp"

namespace core::hcl {

/// Encodes `value` as one block-style document, identical to Nomad's output. Multi-line strings use the `|` style where
/// possible. All other strings are double-quoted.
std::string to_yaml(const Value& value);

/// Parses a single YAML document. Infinity, NaN, keys that are not scalars, and unknown tags are errors. Each alias is
/// charged to the budget at its expanded size.
CallResult from_yaml(const std::string& text, Budget& budget);

}  // namespace core::hcl
