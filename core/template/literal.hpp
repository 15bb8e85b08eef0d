// Parsing and formatting of Go string and number literals.
#pragma once

#include <cstdint>
#include <expected>
#include <optional>
#include <string>
#include <string_view>

namespace core::templates {

/// Quotes `text` like Go's %q verb. If `ascii` is set, non-ASCII characters are also escaped.
std::string quote(std::string_view text, bool ascii = false);
/// Formats a code point as a single-quoted literal, such as 'x'.
std::string quote_character(std::uint32_t code, bool ascii = false);
/// Decodes a double-quoted or backquoted literal. Returns nullopt if it is invalid.
std::optional<std::string> unquote(std::string_view literal);
/// Parses a single-quoted character literal and returns its code point.
std::expected<std::uint32_t, std::string> unquote_character(std::string_view literal);

/// An untyped numeric constant, with its value in each type that can represent it.
struct Number {
  std::optional<std::int64_t> integer;
  std::optional<std::uint64_t> natural;
  std::optional<double> real;
  bool is_real = false;  // has a decimal point or an exponent, so it defaults to float64
};
std::expected<Number, std::string> parse_number(std::string_view literal);

// The errors of strconv.ParseInt and related functions.
enum class Unreadable { syntax, range };
/// Parses an integer. If `base` is 0, the prefix determines the base, and underscores are allowed between digits.
std::expected<std::int64_t, Unreadable> read_integer(std::string_view text, int base);
std::expected<std::uint64_t, Unreadable> read_natural(std::string_view text, int base);
std::expected<double, Unreadable> read_real(std::string_view text);
/// Formats a parse error as Go does, for example `strconv.ParseInt: parsing "x": invalid syntax`.
std::string unreadable(std::string_view function, std::string_view text, Unreadable why);

/// The decimal digits of a float and the position of its decimal point. The value is 0.DIGITS * 10^point.
struct Digits {
  std::string digits;
  int point = 0;
};
/// Returns the fewest digits that identify `value`, which must be finite. If `precision` is not negative, rounds to
/// `precision` + 1 significant digits instead.
Digits digits_of(double value, int precision = -1);
/// Formats a float like Go's %v verb, for example 1.5, 1e+06 or +Inf. Uses an exponent if the magnitude is below
/// 10^`low` or at least 10^`high`. JSON and other formats pass their own thresholds.
std::string print_real(double value, int low = -4, int high = 6);

}  // namespace core::templates
