// Typed values in the constraints and affinities of `device` blocks: numbers with units, booleans and strings.
#pragma once

#include <compare>
#include <optional>
#include <string_view>

#include "core/model/device.hpp"

namespace core::model {

/// Whether values convert to and from this unit: "MiB", "GB/s", "MHz", "W" and their like.
bool is_device_unit(std::string_view name);

/// Reads a literal as Nomad does: an integer or a decimal number with an optional unit ("2 GiB", "1.5GHz"), else a
/// boolean, else a string.
DeviceAttribute parse_device_attribute(std::string_view text);

/// Compares two values, converting between units of one quantity. Returns nullopt if their types or quantities differ,
/// or if only one has a unit. Of two different booleans, the left one counts as greater.
std::optional<std::strong_ordering> compare_device_attributes(const DeviceAttribute& left,
                                                              const DeviceAttribute& right);

}  // namespace core::model
