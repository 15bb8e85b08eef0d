// Checks what is to be written against the limits of core/state/limits.hpp, by encoding it and reading it back.
//
// The work is proportional to the size of the row, so callers do it off the event loop where a user chooses that size.
#pragma once

#include <cstdint>
#include <string>

#include "core/state/command.hpp"

namespace core::server {

/// Why the rows of a command cannot be stored, naming the limit. Empty: they can.
std::string refusal_of_rows(const state::Command& command);
std::string refusal_of_row(const model::Node& node);
std::string refusal_of_row(const model::Allocation& alloc);

/// Why an event cannot be added to the scaling events of a job. Empty: it can.
std::string refusal_of_event(const model::ScalingEvent& event);
/// How many of the oldest events must go so that the row stays within its limits with one more.
std::uint64_t events_to_drop(const model::JobScalingEvents& row, const model::ScalingEvent& next);
/// Release 0.2.0 took messages of any size. This cuts them to today's limit and drops metadata beyond it.
model::JobScalingEvents shortened(model::JobScalingEvents row);

}  // namespace core::server
