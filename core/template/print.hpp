// Formats values like Go's fmt package.
#pragma once

#include <cstddef>
#include <span>
#include <string>
#include <string_view>

#include "core/template/value.hpp"

namespace core::templates {

/// How a value is written: %v, %+v (fields with names), %#v (as Go source).
enum class Style { plain, named, source };

/// Appends the formatted value to `out`, stopping once `out` exceeds `limit` bytes. The caller must check whether the
/// limit was exceeded.
void print(std::string& out, const Value& value, std::size_t limit, Style style = Style::plain);

/// print_all() implements Go's `print`, which adds a space between two non-string operands. print_line() implements
/// `println`, which always adds spaces and ends with a newline.
std::string print_all(std::span<const Value> values, std::size_t limit);
std::string print_line(std::span<const Value> values, std::size_t limit);

/// Go's printf, with its verbs, flags and error markers such as %!d(string=x). The output exceeds `limit` by at most
/// one value.
std::string print_formatted(std::string_view format, std::span<const Value> values, std::size_t limit);

}  // namespace core::templates
