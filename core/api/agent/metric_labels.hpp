// The labels that Nomad puts on the metrics of nodes, jobs and tasks.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "core/base/metric.hpp"
#include "core/model/allocation.hpp"
#include "core/model/node.hpp"
#include "core/telemetry/config.hpp"
#include "core/telemetry/gauge_table.hpp"

namespace core::api {

base::Metric::Labels node_labels(const model::Node& node);
/// Returns node_labels() plus the node's status and scheduling eligibility.
base::Metric::Labels node_state_labels(const model::Node& node, bool eligible);
base::Metric::Labels group_labels(const model::Job& job, const std::string& group);
/// Replaces the contents of `out` with the same labels, sorted by name. They point into the arguments.
void group_labels(const model::Job& job, std::string_view group, std::vector<telemetry::GaugeTable::Label>& out);
base::Metric::Labels task_labels(const model::Allocation& alloc, const std::string& task,
                                 const telemetry::Config& config);

}  // namespace core::api
