#include "core/hcl/decimal.hpp"

#include <algorithm>
#include <cstdlib>

#include <fmt/core.h>

namespace core::hcl {
namespace {

void add_one(std::string& digits) {
  for (auto at = digits.size(); at > 0; --at) {
    if (digits[at - 1] != '9') {
      ++digits[at - 1];
      return;
    }
    digits[at - 1] = '0';
  }
  digits.insert(0, 1, '1');
}

}  // namespace

// Rounds or pads with zeros so that the last digit has the given exponent.
Decimal Decimal::rounded(int least_exponent) const {
  Decimal out = *this;
  if (least_exponent <= exponent) {
    if (digits != "0") out.digits.append(static_cast<std::size_t>(exponent - least_exponent), '0');
    out.exponent = least_exponent;
    return out;
  }
  const auto cut = static_cast<std::size_t>(least_exponent - exponent);
  if (cut > digits.size()) return {negative, "0", least_exponent};
  const std::string rest = digits.substr(digits.size() - cut);
  out.digits.resize(digits.size() - cut);
  out.exponent = least_exponent;
  const bool odd = !out.digits.empty() && (out.digits.back() - '0') % 2 == 1;
  const bool above_half = rest.find_first_not_of('0', 1) != std::string::npos;
  if (rest[0] > '5' || (rest[0] == '5' && (above_half || odd))) add_one(out.digits);
  if (out.digits.empty()) out.digits = "0";
  return out;
}

std::string Decimal::plain() const {
  std::string out = digits;
  if (exponent >= 0) {
    if (digits != "0") out.append(static_cast<std::size_t>(exponent), '0');
  } else {
    const auto behind = static_cast<std::size_t>(-exponent);
    if (out.size() <= behind) out.insert(0, behind + 1 - out.size(), '0');
    out.insert(out.size() - behind, 1, '.');
    out.erase(out.find_last_not_of('0') + 1);
    if (out.ends_with('.')) out.pop_back();
  }
  return negative ? "-" + out : out;
}

std::string Decimal::fixed(int places) const {
  const Decimal cut = rounded(-places);
  const auto behind = static_cast<std::size_t>(places);
  std::string out = cut.digits;
  if (out.size() <= behind) out.insert(0, behind + 1 - out.size(), '0');
  if (places > 0) out.insert(out.size() - behind, 1, '.');
  return negative ? "-" + out : out;
}

std::string Decimal::scientific(int places) const {
  const int first = digits == "0" ? 0 : exponent + static_cast<int>(digits.size()) - 1;  // exponent of the first digit
  Decimal cut = rounded(first - places);
  // Rounding may carry into a new digit, as when 9.99 becomes 10.
  const int power = cut.digits.size() > static_cast<std::size_t>(places) + 1 ? first + 1 : first;
  cut.digits.resize(static_cast<std::size_t>(places) + 1, '0');
  if (places > 0) cut.digits.insert(1, 1, '.');
  return fmt::format("{}{}e{}{:02}", negative ? "-" : "", cut.digits, power < 0 ? '-' : '+', std::abs(power));
}

std::string Decimal::general(std::optional<int> count) const {
  const int wanted = std::max(1, count.value_or(static_cast<int>(digits.size())));
  const int first = digits == "0" ? 0 : exponent + static_cast<int>(digits.size()) - 1;
  Decimal cut = count ? rounded(std::max(exponent, first - wanted + 1)) : *this;
  while (cut.digits.size() > 1 && cut.digits.back() == '0') {
    cut.digits.pop_back();
    ++cut.exponent;
  }
  const int power = cut.digits == "0" ? 0 : cut.exponent + static_cast<int>(cut.digits.size()) - 1;
  // If no precision is given, Go uses a precision of 6 to choose between plain and scientific notation.
  const int there = static_cast<int>(cut.digits.size());
  const int limit = !count ? 6 : wanted > there && there > power ? there : wanted;
  if (power >= -4 && power < limit) return cut.plain();
  return cut.scientific(static_cast<int>(cut.digits.size()) - 1);
}

}  // namespace core::hcl
