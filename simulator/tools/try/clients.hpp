// Decides how many clients a job needs, and what they and their machines are like.
#pragma once

#include <cstdint>
#include <expected>
#include <vector>

#include "core/model/job.hpp"
#include "simulator/scenario/needs/draft.hpp"
#include "simulator/scenario/needs/node_properties.hpp"
#include "simulator/tools/try/refusal.hpp"

namespace simulator::trial {

struct Clients {
  std::vector<NodeProperties> nodes;
  /// The smallest number of clients that any group can use.
  std::size_t fewest_for_a_group = 0;
};

/// Returns clients on which every group fits even while one of them is away, unless the job itself rules that out.
/// `ordinary` is a client for which nothing was set. Each group gets at least `at_least` clients if it can.
std::expected<Clients, Refusal> fitting_clients(const core::model::Job& job, const core::model::Node& ordinary,
                                                std::int64_t at_least = 0);

/// Sets `cluster.clients`, and the size of `cluster.machine`. Call it after all else has been added to the machine.
void add_clients(const core::model::Job& job, const Clients& clients, Draft& draft);

}  // namespace simulator::trial
