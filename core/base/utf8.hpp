// UTF-8 validation.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>

namespace core::base {

/// Returns the length in bytes of the code point at the start of `text`, or 0 if it is invalid.
std::size_t code_point_length(std::string_view text);
bool is_utf8(std::string_view text);
/// Replaces each invalid byte with U+FFFD, like Go's JSON encoder.
std::string valid_utf8(std::string text);

}  // namespace core::base
