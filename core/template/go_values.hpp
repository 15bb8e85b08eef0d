// Go's own types as templates see them: structs, time.Time and time.Duration. The command line's -t gives them to
// templates that were written for Nomad's Go structs.
#pragma once

#include <string>
#include <string_view>

#include "core/base/time.hpp"
#include "core/template/function.hpp"
#include "core/template/value.hpp"

namespace core::templates {

namespace types {
/// A map that stands for a struct: asking for a field that it lacks is an error, whatever `MissingKey` says.
inline constexpr Type go_struct{Type::Kind::map, "struct", &any, &text};
/// Nanoseconds that print as "1m30s".
inline constexpr Type go_duration{Type::Kind::integer, "time.Duration"};
/// In UTC. It prints as Go's String() does, and is RFC 3339 in JSON.
inline constexpr Type go_time{Type::Kind::record, "time.Time"};
}  // namespace types

/// A time that is not set is Go's zero time.
Value go_time_of(WallTime time);
WallTime wall_time_in(const Value& time);
/// A value of the type go_time, as `layout` shows the reference time.
std::string format_go_time(const Value& time, std::string_view layout);

const Functions& go_time_methods();
const Functions& go_duration_methods();

}  // namespace core::templates
