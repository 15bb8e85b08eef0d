// Draws jobs, as the JSON that the API takes, and changes to them. All times are short, so that a run of a few minutes
// sees every deadline pass.
#pragma once

#include <string>
#include <vector>

#include <boost/json/object.hpp>

#include "core/state/state.hpp"
#include "simulator/generated/dice.hpp"
#include "simulator/generated/mix.hpp"

namespace simulator::generated {

using Nodes = std::vector<core::state::Ref<core::model::Node>>;

/// `nodes` is not empty: constraints name what they have, and memory is a share of the first one's.
boost::json::object draw_job(Dice& dice, const Mix& mix, const Nodes& nodes, const std::string& id);
/// Changes one thing, or two, and says what.
std::string change_job(Dice& dice, const Mix& mix, const Nodes& nodes, boost::json::object& job);

}  // namespace simulator::generated
