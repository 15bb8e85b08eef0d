#include "core/client/devices/device_stats.hpp"

#include <cmath>
#include <cstddef>
#include <utility>

#include <fmt/format.h>

#include "core/base/utf8.hpp"
#include "core/describe/json.hpp"
#include "core/wire/plugin/device.hpp"

namespace core::client {
namespace {

constexpr std::size_t max_device_stats_bytes = std::size_t{1} << 20;
constexpr std::size_t max_device_stats_values = 20'000;
constexpr int max_device_stats_depth = 8;

boost::json::object stat_value_json(const wire::plugin::StatValue& value) {
  boost::json::object out;
  // JSON has no number for NaN or infinity.
  if (value.float_numerator && std::isfinite(value.float_numerator->value))
    out["FloatNumeratorVal"] = value.float_numerator->value;
  if (value.float_denominator && std::isfinite(value.float_denominator->value))
    out["FloatDenominatorVal"] = value.float_denominator->value;
  if (value.int_numerator) out["IntNumeratorVal"] = value.int_numerator->value;
  if (value.int_denominator) out["IntDenominatorVal"] = value.int_denominator->value;
  if (value.string_value) out["StringVal"] = base::valid_utf8(value.string_value->value);
  if (value.bool_value) out["BoolVal"] = value.bool_value->value;
  if (!value.unit.empty()) out["Unit"] = base::valid_utf8(value.unit);
  if (!value.description.empty()) out["Desc"] = base::valid_utf8(value.description);
  return out;
}

// `values` counts the objects and values of the whole message.
std::expected<boost::json::value, std::string> stat_object_json(const wire::plugin::StatObject& object, int depth,
                                                                std::size_t& values) {
  values += 1 + object.attributes.size();
  if (values > max_device_stats_values)
    return std::unexpected(fmt::format("the statistics have more than {} values", max_device_stats_values));
  if (depth > max_device_stats_depth)
    return std::unexpected(fmt::format("the statistics are nested more than {} levels deep", max_device_stats_depth));
  boost::json::object attributes;
  for (const auto& [name, value] : object.attributes) attributes[base::valid_utf8(name)] = stat_value_json(value);
  boost::json::object nested;
  for (const auto& [name, bytes] : object.nested) {
    const auto inner = wire::plugin::read<wire::plugin::StatObject>(bytes);
    if (!inner) return std::unexpected(inner.error());
    auto converted = stat_object_json(*inner, depth + 1, values);
    if (!converted) return converted;
    nested[base::valid_utf8(name)] = std::move(*converted);
  }
  boost::json::object out;
  out["Attributes"] = std::move(attributes);
  out["Nested"] = std::move(nested);
  return boost::json::value(std::move(out));
}

}  // namespace

std::expected<std::vector<model::DeviceGroupStats>, std::string> read_device_stats(std::string_view message) {
  if (message.size() > max_device_stats_bytes)
    return std::unexpected(fmt::format("the statistics are larger than {} bytes", max_device_stats_bytes));
  const auto response = wire::plugin::read<wire::plugin::DeviceStatsResponse>(message);
  if (!response) return std::unexpected(response.error());
  std::vector<model::DeviceGroupStats> out;
  std::size_t values = 0;
  for (const wire::plugin::MeasuredGroup& group : response->groups) {
    out.push_back({group.vendor, group.type, group.name});
    for (const auto& [id, device] : group.instances) {
      const WallTime time{wire::plugin::duration_of(device.timestamp).count()};
      boost::json::object one{{"Stats", nullptr}, {"Summary", nullptr}, {"Timestamp", describe::to_json(time)}};
      if (device.summary) one["Summary"] = stat_value_json(*device.summary);
      auto stats = stat_object_json(device.stats.value_or(wire::plugin::StatObject{}), 1, values);
      if (!stats) return std::unexpected(stats.error());
      if (device.stats) one["Stats"] = std::move(*stats);
      out.back().instances[id] = std::move(one);
    }
  }
  return out;
}

}  // namespace core::client
