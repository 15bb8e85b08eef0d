#include "agent/config/byte_size.hpp"

#include <algorithm>
#include <cmath>
#include <string>

namespace agent::config {

std::optional<std::uint64_t> parse_byte_size(std::string_view text) {
  std::string number;
  std::string unit;
  for (const char c : text) {
    const bool of_number = (c >= '0' && c <= '9') || c == '.';
    if (of_number && !unit.empty()) return std::nullopt;
    if (of_number) number += c;
    if (!of_number && c != ',' && c != ' ') unit += c >= 'A' && c <= 'Z' ? static_cast<char>(c + 32) : c;
  }
  const auto point = number.find('.');
  if (number.empty() || number == "." || number.find('.', point + 1) != std::string::npos) return std::nullopt;
  // "k" and "kb" are multiples of 1000; "ki" and "kib" are multiples of 1024.
  double factor = 1;
  if (!unit.empty() && unit != "b") {
    constexpr std::string_view powers = "kmgtpe";
    const auto power = powers.find(unit[0]);
    const std::string_view rest = std::string_view(unit).substr(1);
    if (power == std::string_view::npos || (!rest.empty() && rest != "b" && rest != "i" && rest != "ib"))
      return std::nullopt;
    for (std::size_t i = 0; i <= power; ++i) factor *= rest.starts_with('i') ? 1024 : 1000;
  }
  double value = 0;
  double place = 1;
  for (const char c : number.substr(0, point)) value = value * 10 + (c - '0');
  if (point != std::string::npos)
    for (const char c : number.substr(point + 1)) value += (c - '0') * (place /= 10);
  constexpr double too_large = 9.2e18;
  if (value * factor > too_large) return std::nullopt;
  return static_cast<std::uint64_t>(std::llround(value * factor));
}

}  // namespace agent::config
