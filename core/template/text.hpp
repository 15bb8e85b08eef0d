// String helpers shared by several template functions.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

namespace core::templates {

/// Capitalizes the first letter of each word and leaves the rest unchanged.
std::string title(std::string_view text);
/// Trims the characters in `set` from the start, the end or both.
std::string_view trim_any(std::string_view text, std::string_view set, bool left, bool right);
/// Splits into at most `limit` pieces (0 means no limit); the last holds the remainder. An empty separator splits after
/// each character.
std::vector<std::string> split(std::string_view text, std::string_view separator, std::size_t limit = 0);
/// Replaces each occurrence of `what` with `with`. Stops once the result exceeds `limit` bytes.
std::string replace(std::string_view text, std::string_view what, std::string_view with, std::size_t limit);

/// Whether `text` matches `pattern`, in which `*` is a wildcard.
bool matches_pattern(std::string_view text, std::string_view pattern);

}  // namespace core::templates
