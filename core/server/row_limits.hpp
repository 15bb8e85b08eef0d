// Checks writes against the limits in core/state/limits.hpp by encoding and decoding them.
//
// The work is proportional to the size of the row, so callers do it off the event loop where a user chooses that size.
#pragma once

#include <cstdint>
#include <string>

#include "core/state/command.hpp"

namespace core::server {

/// Returns an error naming the limit that the command's rows exceed, or an empty string.
std::string refusal_of_rows(const state::Command& command);
std::string refusal_of_row(const model::Node& node);
std::string refusal_of_row(const model::Allocation& alloc);

/// Returns an error if the scaling event is too large, or an empty string.
std::string refusal_of_event(const model::ScalingEvent& event);
/// Returns how many old events must be dropped to fit `next` within the row limits.
std::uint64_t events_to_drop(const model::JobScalingEvents& row, const model::ScalingEvent& next);
/// Release 0.2.0 accepted messages of any size. This truncates them to the current limit and drops excess metadata.
model::JobScalingEvents shortened(model::JobScalingEvents row);

}  // namespace core::server
