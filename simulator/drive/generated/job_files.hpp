// Generates jobs in the API's JSON format, and changes to them. All durations are short, so every deadline can expire
// in a run of a few minutes.
#pragma once

#include <string>
#include <vector>

#include <boost/json/object.hpp>

#include "core/state/state.hpp"
#include "simulator/drive/generated/dice.hpp"
#include "simulator/drive/generated/mix.hpp"

namespace simulator::generated {

using Nodes = std::vector<core::state::Ref<core::model::Node>>;

/// Generates a job with the given ID. `nodes` must not be empty: the job's constraints use the nodes' properties, and
/// its memory requests are a fraction of the first node's memory.
boost::json::object draw_job(Dice& dice, const Mix& mix, const Nodes& nodes, const std::string& id);
/// Makes one or two changes to the job and returns a description of them.
std::string change_job(Dice& dice, const Mix& mix, const Nodes& nodes, boost::json::object& job);
/// Removes everything that may prevent the job's placement. Returns false if there was nothing to remove.
bool relax_job(boost::json::object& job);

}  // namespace simulator::generated
