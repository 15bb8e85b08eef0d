// Numbers compatible with go-cty. They use binary floating point, and each value has its own precision.
#pragma once

#include <compare>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "core/hcl/decimal.hpp"

namespace core::hcl {

/// A finite number. Literals have 512 bits (about 154 digits), so `0.1 + 0.2` is 0.3. Integers from functions have 64
/// bits, and results computed with doubles have 53. An operation uses the precision of the wider operand, and returns
/// nullopt if the exponent exceeds `max_binary_exponent`.
class Number {
 public:
  static constexpr int max_binary_exponent = 4096;  // allows magnitudes from about 1e-1200 to 1e1200
  static constexpr unsigned written_precision = 512;
  static constexpr unsigned counted_precision = 64;
  static constexpr unsigned double_precision = 53;

  explicit Number(std::int64_t whole = 0, unsigned precision = counted_precision)
      : small_(whole), precision_(precision) {}
  static Number from_natural(std::uint64_t whole);
  /// Returns nullopt for infinities and NaN.
  static std::optional<Number> from_double(double number);
  /// Parses decimal digits with an optional sign, point and exponent.
  static std::optional<Number> parse(std::string_view text);
  /// Parses an integer in base 2 to 62. Above base 36, a-z are the digits 10 to 35 and A-Z are the digits 36 to 61.
  static std::optional<Number> parse_whole(std::string_view text, int base);

  /// Returns nullopt unless the number is an integer that fits in 64 bits.
  std::optional<std::int64_t> as_int() const;
  bool is_whole() const;
  /// The nearest double, which may be infinite.
  double as_double() const;

  Number negated() const;
  /// ceiling() rounds up to an integer, and floor() rounds down.
  Number ceiling() const;
  Number floor() const;

  /// The approximate number of digits, used as the cost of processing the number.
  std::size_t weight() const;

  /// Returns the shortest decimal string that round-trips at this precision, without an exponent.
  std::string text() const;
  /// Formats an integer in base 2, 8, 10 or 16.
  std::string whole_text(int base) const;
  /// Formats like Go's %e, %f and %g. Without a precision, %g uses as few digits as needed, and %e and %f use six
  /// decimal places.
  std::string formatted(char verb, std::optional<int> precision) const;

  friend std::optional<Number> add(const Number& a, const Number& b);
  friend std::optional<Number> subtract(const Number& a, const Number& b);
  friend std::optional<Number> multiply(const Number& a, const Number& b);
  /// For divide() and remainder(), `b` must not be 0.
  friend std::optional<Number> divide(const Number& a, const Number& b);
  friend std::optional<Number> remainder(const Number& a, const Number& b);

  /// Compares values and ignores precision.
  friend bool operator==(const Number& a, const Number& b) { return (a <=> b) == std::strong_ordering::equal; }
  friend std::strong_ordering operator<=>(const Number& a, const Number& b);

 private:
  struct Parts;
  static std::optional<Number> made(Parts parts, unsigned precision);
  Parts parts() const;
  Decimal shortest() const;

  std::int64_t small_ = 0;
  unsigned precision_ = counted_precision;
  std::shared_ptr<const Parts> large_;  // set if the value is fractional or does not fit in `small_`
};

}  // namespace core::hcl
