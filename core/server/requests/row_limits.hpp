// Checks writes against the limits in core/state/limits.hpp by encoding and decoding them.
//
// The cost is proportional to the size of the row, so run these checks off the event loop for rows that users supply.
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
/// Truncates the messages of oversized scaling events and removes their metadata, then drops old events that do not fit
/// in the row. This is needed because release 0.2.0 accepted events of any size.
model::JobScalingEvents shortened(model::JobScalingEvents row);

}  // namespace core::server
