// Converts host and task resource usage to metrics with Nomad's names. Internal to this folder.
#pragma once

#include <vector>

#include "core/api/api.hpp"

namespace core::api {

void add_host_metrics(const Readings<world::HostMeasured>& readings, const model::Node& node,
                      const Metric::Labels& of_node, std::vector<Metric>& out);
void add_task_metrics(const TaskUsage& task, const model::Node& node, const Metric::Labels& labels,
                      std::vector<Metric>& out);

}  // namespace core::api
