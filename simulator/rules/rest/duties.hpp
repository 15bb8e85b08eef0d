// The part of REST that asks the leader's duties.
#pragma once

#include <optional>
#include <string>

#include "simulator/rules/rest/rest.hpp"

namespace simulator::checkers {

/// Has a new object of each duty that is a Reconciler decide all its keys at `now`, and describes the first command.
/// The state had then been unchanged for `still_for`.
/// Calls and computations are not judged, because their results are not in the state.
std::optional<std::string> undecided_duty(const LeaderAtWork& leader, core::Now now, core::Duration still_for,
                                          const Deletions& deletions);

}  // namespace simulator::checkers
