// Openings of a history that make a job wait, and then end the wait with a write that is easy to overlook. Arbitrary
// steps seldom reach these situations. The pauses between the steps are still random, and so is all that follows.
#pragma once

#include <cstddef>
#include <optional>

#include "simulator/drive/generated/steps.hpp"

namespace simulator::generated {

std::size_t stall_count();

/// Returns step number `position` of that opening, or nullopt after its last.
std::optional<Step> stall_step(std::size_t stall, std::size_t position, Dice& dice, const Mix& mix,
                               const core::state::State& state, Desk& desk);

}  // namespace simulator::generated
