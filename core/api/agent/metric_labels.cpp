#include "core/api/agent/metric_labels.hpp"

#include <algorithm>

#include "core/describe/text.hpp"

namespace core::api {
namespace {

// Adds job metadata as labels. Existing labels are not overwritten, so that a job cannot impersonate another job.
void add_metadata_labels(const std::map<std::string, std::string>& meta, const std::vector<std::string>& allowed,
                         base::Metric::Labels& labels) {
  for (const auto& [key, value] : meta) {
    if (!allowed.empty() && std::ranges::find(allowed, key) == allowed.end()) continue;
    std::string name = key;
    std::ranges::replace(name, '-', '_');
    labels.emplace(std::move(name), value);
  }
}

}  // namespace

base::Metric::Labels node_labels(const model::Node& node) {
  return {{"node_id", node.id},
          {"datacenter", node.datacenter},
          {"node_class", node.node_class.empty() ? "none" : node.node_class},
          {"node_pool", node.node_pool}};
}

base::Metric::Labels node_state_labels(const model::Node& node, bool eligible) {
  base::Metric::Labels out = node_labels(node);
  out["node_status"] = describe::text_of(node.status);
  out["node_scheduling_eligibility"] = eligible ? "eligible" : "ineligible";
  return out;
}

void group_labels(const model::Job& job, std::string_view group, std::vector<telemetry::GaugeTable::Label>& out) {
  const auto add_child_id = [&](const char* label, std::string_view kind) {
    if (job.parent_id.empty() || !job.id.starts_with(job.parent_id)) return;
    const std::string_view rest = std::string_view(job.id).substr(job.parent_id.size());
    if (rest.starts_with(kind)) out.push_back({label, rest.substr(kind.size())});
  };
  out.clear();
  add_child_id("dispatch_id", "/dispatch-");
  out.push_back({"job", job.id});
  out.push_back({"namespace", job.namespace_});
  if (!job.parent_id.empty()) out.push_back({"parent_id", job.parent_id});
  add_child_id("periodic_id", "/periodic-");
  out.push_back({"task_group", group});
}

base::Metric::Labels group_labels(const model::Job& job, const std::string& group) {
  std::vector<telemetry::GaugeTable::Label> labels;
  group_labels(job, group, labels);
  base::Metric::Labels out;
  for (const auto& [name, value] : labels) out.emplace(name, value);
  return out;
}

base::Metric::Labels task_labels(const model::Allocation& alloc, const std::string& task,
                                 const telemetry::Config& config) {
  base::Metric::Labels out{{"alloc_id", alloc.id}, {"task", task}};
  if (alloc.job == nullptr) return out;
  out["job"] = alloc.job->name;
  out.merge(group_labels(*alloc.job, alloc.task_group));
  const model::TaskGroup* const group = alloc.job->find_group(alloc.task_group);
  if (!config.task_metadata || group == nullptr) return out;
  if (const model::Task* const found = group->find_task(task))
    add_metadata_labels(found->meta, config.metadata_keys, out);
  add_metadata_labels(group->meta, config.metadata_keys, out);
  add_metadata_labels(alloc.job->meta, config.metadata_keys, out);
  return out;
}

}  // namespace core::api
