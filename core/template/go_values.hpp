// Go structs, time.Time and time.Duration as template values. The CLI's -t flag uses them to support templates written
// for Nomad's Go structs.
#pragma once

#include <string>
#include <string_view>

#include "core/base/time.hpp"
#include "core/template/function.hpp"
#include "core/template/value.hpp"

namespace core::templates {

namespace types {
/// A map that represents a struct. Accessing a missing field is an error regardless of `MissingKey`.
inline constexpr Type go_struct{Type::Kind::map, "struct", &any, &text};
/// A duration, stored in nanoseconds and printed in a form such as "1m30s".
inline constexpr Type go_duration{Type::Kind::integer, "time.Duration"};
/// A UTC time. It prints like Go's String() and is encoded as RFC 3339 in JSON.
inline constexpr Type go_time{Type::Kind::record, "time.Time"};
}  // namespace types

/// Converts a time to a go_time value. An unset time becomes Go's zero time.
Value go_time_of(WallTime time);
WallTime wall_time_in(const Value& time);
/// Formats a go_time value with a Go layout.
std::string format_go_time(const Value& time, std::string_view layout);

const Functions& go_time_methods();
const Functions& go_duration_methods();

}  // namespace core::templates
