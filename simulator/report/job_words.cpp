#include "simulator/report/job_words.hpp"

#include <vector>

#include <fmt/format.h>

#include "core/api/overview/causes.hpp"
#include "simulator/worlds/cluster/cluster.hpp"

namespace simulator::report {

std::string job_label(const Cluster& cluster, std::size_t region, std::string_view namespace_, std::string_view id) {
  std::vector<std::string> where;
  if (namespace_ != "default") where.push_back(fmt::format("namespace {}", namespace_));
  if (region != 0) where.push_back(fmt::format("region {}", cluster.regions()[region]));
  return where.empty() ? std::string(id) : fmt::format("{} ({})", id, fmt::join(where, ", "));
}

std::string placement_failure_text(const core::model::AllocMetric& metric) {
  std::vector<std::string> lines;
  if (metric.nodes_evaluated == 0) lines.emplace_back("No nodes were eligible for evaluation");
  for (const auto& [datacenter, nodes] : metric.nodes_available)
    if (nodes == 0) lines.push_back(fmt::format("No nodes are available in datacenter \"{}\"", datacenter));
  lines.insert(lines.end(), metric.volume_waits.begin(), metric.volume_waits.end());
  for (const auto& [name, nodes] : metric.class_filtered)
    lines.push_back(fmt::format("Class \"{}\": {} nodes excluded by filter", name, nodes));
  for (const auto& [name, nodes] : metric.constraint_filtered)
    lines.push_back(fmt::format("Constraint \"{}\": {} nodes excluded by filter", name, nodes));
  if (metric.nodes_exhausted > 0)
    lines.push_back(fmt::format("Resources exhausted on {} nodes", metric.nodes_exhausted));
  for (const auto& [name, nodes] : metric.class_exhausted)
    lines.push_back(fmt::format("Class \"{}\" exhausted on {} nodes", name, nodes));
  for (const auto& [name, nodes] : metric.dimension_exhausted)
    lines.push_back(fmt::format("Dimension \"{}\" exhausted on {} nodes", name, nodes));
  return lines.empty() ? "the scheduler gave no reason" : fmt::format("{}", fmt::join(lines, "; "));
}

std::string placement_failure_text(const core::model::Job* job, const std::string& group,
                                   const core::model::AllocMetric& metric) {
  const core::model::TaskGroup* const spec = job == nullptr ? nullptr : job->find_group(group);
  return spec == nullptr ? placement_failure_text(metric) : core::api::placement_cause(*job, *spec, metric);
}

}  // namespace simulator::report
