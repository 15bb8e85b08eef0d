#include "core/model/device_attribute.hpp"
#include "core/base/text.hpp"

#include <algorithm>
#include <cmath>
#include <cstdint>
#include <string>

namespace core::model {
namespace {

enum class Quantity { none, bytes, byte_rate, frequency, power };

struct DeviceUnit {
  Quantity quantity = Quantity::none;
  std::int64_t factor = 1;  // in bytes, bytes per second, hertz or milliwatts
};

constexpr std::size_t max_unit_length = 5;  // "KiB/s"

DeviceUnit byte_unit(std::string_view name, Quantity quantity) {
  if (name == "kB") name = "KB";
  const bool is_binary = name.size() == 3 && name.ends_with("iB");
  if (!is_binary && (name.size() != 2 || !name.ends_with('B'))) return {};
  const std::size_t exponent = std::string_view("KMGTPE").find(name.front());
  if (exponent == std::string_view::npos) return {};
  DeviceUnit unit{quantity};
  for (std::size_t i = 0; i <= exponent; ++i) unit.factor *= is_binary ? 1024 : 1000;
  return unit;
}

// A number with an unknown unit compares as a plain number.
DeviceUnit device_unit(std::string_view name) {
  if (name == "MHz") return {Quantity::frequency, 1'000'000};
  if (name == "GHz") return {Quantity::frequency, 1'000'000'000};
  std::int64_t milliwatts = 1;
  for (const std::string_view watts : {"mW", "W", "kW", "MW", "GW"}) {
    if (name == watts) return {Quantity::power, milliwatts};
    milliwatts *= 1000;
  }
  return name.ends_with("/s") ? byte_unit(name.substr(0, name.size() - 2), Quantity::byte_rate)
                              : byte_unit(name, Quantity::bytes);
}

std::string_view unit_suffix(std::string_view text) {
  for (std::size_t length = std::min(text.size(), max_unit_length); length > 0; --length)
    if (const std::string_view end = text.substr(text.size() - length); is_device_unit(end)) return end;
  return {};
}

template <class Number>
std::optional<Number> whole_text_as(std::string_view text) {
  if (text.starts_with('+') && !text.starts_with("+-")) text.remove_prefix(1);
  return base::parse_number<Number>(text);
}

std::optional<double> scaled(const DeviceAttribute& value, const DeviceUnit& unit) {
  if (value.int_value) return static_cast<double>(*value.int_value) * static_cast<double>(unit.factor);
  if (value.float_value && !std::isnan(*value.float_value))
    return *value.float_value * static_cast<double>(unit.factor);
  return std::nullopt;
}

template <class Number>
std::strong_ordering order_of(Number left, Number right) {
  if (left == right) return std::strong_ordering::equal;
  return left < right ? std::strong_ordering::less : std::strong_ordering::greater;
}

}  // namespace

bool is_device_unit(std::string_view name) { return device_unit(name).quantity != Quantity::none; }

DeviceAttribute parse_device_attribute(std::string_view text) {
  const std::string_view unit = unit_suffix(text);
  std::string_view digits = text.substr(0, text.size() - unit.size());
  while (!unit.empty() && digits.starts_with(' ')) digits.remove_prefix(1);
  while (!unit.empty() && digits.ends_with(' ')) digits.remove_suffix(1);
  if (const auto number = whole_text_as<std::int64_t>(digits)) return {.int_value = number, .unit = std::string(unit)};
  if (const auto number = whole_text_as<double>(digits)) return {.float_value = number, .unit = std::string(unit)};
  for (const std::string_view word : {"t", "T", "true", "True", "TRUE"})
    if (text == word) return {.bool_value = true};
  for (const std::string_view word : {"f", "F", "false", "False", "FALSE"})
    if (text == word) return {.bool_value = false};
  return {.string_value = std::string(text)};
}

std::optional<std::strong_ordering> compare_device_attributes(const DeviceAttribute& left,
                                                              const DeviceAttribute& right) {
  const DeviceUnit left_unit = device_unit(left.unit);
  const DeviceUnit right_unit = device_unit(right.unit);
  if (left_unit.quantity != right_unit.quantity) return std::nullopt;
  if (left.string_value && right.string_value) return *left.string_value <=> *right.string_value;
  if (left.bool_value && right.bool_value)
    return *left.bool_value == *right.bool_value ? std::strong_ordering::equal : std::strong_ordering::greater;
  if (left.int_value && right.int_value) {
    __extension__ using Wide = __int128;  // 16 EiB do not fit in 64 bits
    return order_of(Wide{*left.int_value} * left_unit.factor, Wide{*right.int_value} * right_unit.factor);
  }
  const auto left_number = scaled(left, left_unit);
  const auto right_number = scaled(right, right_unit);
  if (!left_number || !right_number) return std::nullopt;
  return order_of(*left_number, *right_number);
}

}  // namespace core::model
