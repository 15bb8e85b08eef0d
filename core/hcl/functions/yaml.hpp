// YAML support for `yamlencode` and `yamldecode`.
#pragma once

#include <string>

#include "core/hcl/function.hpp"

namespace core::hcl {

/// Returns one block-style document, identical to Nomad's output. Strings are double-quoted, or use `|` if they span
/// lines.
std::string to_yaml(const Value& value);

/// Parses a single YAML document. Infinite numbers, lists as keys and unknown tags are errors. Each alias is charged to
/// the budget at its expanded size.
CallResult from_yaml(const std::string& text, Budget& budget);

}  // namespace core::hcl
