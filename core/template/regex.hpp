// Regular expression functions for templates. They use RE2, which has the same syntax as Go's regexp package.
#pragma once

#include <cstddef>
#include <cstdint>
#include <expected>
#include <string>
#include <string_view>
#include <vector>

namespace core::templates {

/// Returns whether `pattern` matches anywhere in `text`, or Go's error message if the pattern is invalid.
std::expected<bool, std::string> regex_match(std::string_view pattern, std::string_view text);

/// Replaces each match in `text` by `with`. Unless `literal` is set, `$1` and `${name}` expand to capture groups. Stops
/// once the result exceeds `limit` bytes.
std::expected<std::string, std::string> regex_replace(std::string_view pattern, std::string_view text,
                                                      std::string_view with, bool literal, std::size_t limit);

/// Returns the first `count` matches, or all if `count` is negative.
std::expected<std::vector<std::string>, std::string> regex_find(std::string_view pattern, std::string_view text,
                                                                std::int64_t count);
/// Splits around the matches into at most `count` pieces. A negative `count` means no limit.
std::expected<std::vector<std::string>, std::string> regex_split(std::string_view pattern, std::string_view text,
                                                                 std::int64_t count);

}  // namespace core::templates
