// Generates the job blocks that affect placement: constraints, affinities, spreads, ports, volumes and resources. Most
// of them match at least one node, so most jobs can be placed.
#pragma once

#include <span>
#include <string_view>

#include <boost/json/object.hpp>

#include "simulator/drive/generated/job_blocks.hpp"

namespace simulator::generated {

/// A node metadata key that jobs refer to and operators change.
struct Label {
  std::string_view key;
  std::span<const char* const> values;
};
std::span<const Label> node_labels();

boost::json::value draw_constraints(const Drawing& drawing);
boost::json::value draw_affinities(const Drawing& drawing);
boost::json::value draw_spreads(const Drawing& drawing);
/// Generates a group's network block, which always includes a port named "http".
boost::json::value draw_networks(const Drawing& drawing);
boost::json::value draw_disk(const Drawing& drawing);
boost::json::value draw_volumes(const Drawing& drawing);
boost::json::value draw_datacenters(const Drawing& drawing);
boost::json::value draw_node_pool(const Drawing& drawing);
/// Sometimes adds a constraint, an affinity, a large CPU request or cores to the task. The task must already have
/// resources.
void draw_task_placement(const Drawing& drawing, boost::json::object& task);

}  // namespace simulator::generated
