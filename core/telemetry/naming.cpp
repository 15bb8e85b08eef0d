#include "core/telemetry/naming.hpp"

#include <algorithm>
#include <array>
#include <string_view>

namespace core::telemetry {
namespace {

bool passes_filter(const std::string& name, const Config& config) {
  bool allowed = config.filter_default;
  // A prefix sorts before any longer prefix that starts with it, so the last match is the longest.
  for (const auto& [prefix, allows] : config.prefixes)
    if (name.starts_with(prefix)) allowed = allows;
  return allowed;
}

// The order in which flat_name() appends label values. "*" stands for all labels that are not listed.
constexpr auto label_order = std::to_array<std::string_view>(
    {"job", "task_group", "alloc_id", "task", "namespace", "node_id", "datacenter", "node_class", "node_pool",
     "node_status", "node_scheduling_eligibility", "*", "parent_id", "dispatch_id", "periodic_id", "host"});

std::ptrdiff_t label_rank(const base::Metric& metric, std::string_view label) {
  if (label == "namespace" && metric.name.contains(".blocked_evals.job.")) return -1;
  const auto* found = std::ranges::find(label_order, label);
  if (found == label_order.end()) found = std::ranges::find(label_order, "*");
  return found - label_order.begin();
}

}  // namespace

std::vector<base::Metric> named(std::vector<base::Metric> metrics, const Config& config, const std::string& node_name) {
  const std::string& host = config.host.empty() ? node_name : config.host;
  for (base::Metric& metric : metrics) {
    if (config.host_in == HostIn::label) metric.labels["host"] = host;
    if (config.host_in == HostIn::gauge_name && metric.kind == base::Metric::Kind::gauge)
      metric.name.insert(0, host + ".");
    metric.name.insert(0, "nomad.");
  }
  std::erase_if(metrics, [&](const base::Metric& metric) { return !passes_filter(metric.name, config); });
  return metrics;
}

std::string flat_name(const base::Metric& metric) {
  std::multimap<std::ptrdiff_t, std::string_view> values;
  for (const auto& [label, value] : metric.labels) values.emplace(label_rank(metric, label), value);
  std::string out = metric.name;
  for (const auto& [rank, value] : values) out.append(".").append(value);
  return out;
}

}  // namespace core::telemetry
