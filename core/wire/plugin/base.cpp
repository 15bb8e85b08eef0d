#include "core/wire/plugin/base.hpp"

#include <algorithm>
#include <chrono>
#include <limits>

#include <fmt/format.h>

namespace core::wire::plugin {
namespace {

constexpr std::int64_t nanos_per_second = 1'000'000'000;

}  // namespace

PluginTime time_of(Duration duration) {
  const std::int64_t nanos = std::chrono::nanoseconds(duration).count();
  return {nanos / nanos_per_second, static_cast<std::int32_t>(nanos % nanos_per_second)};
}

Duration duration_of(const PluginTime& time) {
  constexpr std::int64_t max_seconds = std::numeric_limits<std::int64_t>::max() / nanos_per_second - 3;
  return std::chrono::nanoseconds(std::clamp(time.seconds, -max_seconds, max_seconds) * nanos_per_second + time.nanos);
}

std::string text_of(const PluginAttribute& attribute) {
  if (attribute.float_value) return fmt::format("{}{}", *attribute.float_value, attribute.unit);
  if (attribute.int_value) return fmt::format("{}{}", *attribute.int_value, attribute.unit);
  if (attribute.bool_value) return *attribute.bool_value ? "true" : "false";
  return attribute.string_value.value_or("");
}

}  // namespace core::wire::plugin
