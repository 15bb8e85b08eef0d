// Draws the blocks of a job that decide where it runs: constraints, affinities, spreads, ports, volumes and resources.
// Most of them ask for what some node has, so that most jobs are placed.
#pragma once

#include <span>
#include <string_view>

#include <boost/json/object.hpp>

#include "simulator/generated/job_blocks.hpp"

namespace simulator::generated {

/// A key of nodes' metadata that jobs ask about and operators change.
struct Label {
  std::string_view key;
  std::span<const char* const> values;
};
std::span<const Label> node_labels();

boost::json::value draw_constraints(const Drawing& drawing);
boost::json::value draw_affinities(const Drawing& drawing);
boost::json::value draw_spreads(const Drawing& drawing);
/// With the port "http", at least.
boost::json::value draw_networks(const Drawing& drawing);
boost::json::value draw_disk(const Drawing& drawing);
boost::json::value draw_volumes(const Drawing& drawing);
boost::json::value draw_datacenters(const Drawing& drawing);
boost::json::value draw_node_pool(const Drawing& drawing);
/// At times gives the task, which has its resources, a constraint, an affinity, much processor time or cores.
void draw_task_placement(const Drawing& drawing, boost::json::object& task);

}  // namespace simulator::generated
