// Decimal numbers, formatted as in Go.
#pragma once

#include <optional>
#include <string>

namespace core::hcl {

/// A signed value with magnitude `digits` * 10^`exponent`. `digits` has no leading zeros unless it is "0".
struct Decimal {
  bool negative = false;
  std::string digits = "0";
  int exponent = 0;

  /// Formats all digits without an exponent, such as "-12.5".
  std::string plain() const;
  /// Formats with `places` decimal places, rounding half to even.
  std::string fixed(int places) const;
  /// Formats in scientific notation with `places` decimal places, such as "1.25e+10".
  std::string scientific(int places) const;
  /// Formats with `count` significant digits, or all digits if it is unset. Uses an exponent for very large or small
  /// numbers.
  std::string general(std::optional<int> count) const;

 private:
  Decimal rounded(int least_exponent) const;
};

}  // namespace core::hcl
