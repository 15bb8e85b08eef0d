// Finds the data that instances keep on their nodes, and what a rehearsal loses of it or leaves behind.
#pragma once

#include <compare>
#include <set>
#include <string>
#include <vector>

#include "core/model/job.hpp"
#include "core/model/kept_data.hpp"
#include "simulator/tools/rehearse/departures.hpp"
#include "simulator/tools/rehearse/outcome.hpp"

namespace simulator::rehearse {

using LocalData = core::model::KeptData;

/// Returns the group's writable host volumes, the writable mounts of its containers, and its sticky or migrating disk.
std::set<LocalData> local_data_of(const core::model::TaskGroup& group);

/// Whether the instance is without the data at the end, because its node is dead or it runs on another.
bool is_separated(const Departure& departure, const LocalData& data);
/// Adds each loss of the departed instance that `into` does not have yet.
void add_data_losses(std::vector<DataLoss>& into, const Departure& departure, const std::set<LocalData>& data);

}  // namespace simulator::rehearse
