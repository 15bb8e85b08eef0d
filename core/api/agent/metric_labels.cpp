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

base::Metric::Labels group_labels(const model::Job& job, const std::string& group) {
  base::Metric::Labels out{{"job", job.id}, {"task_group", group}, {"namespace", job.namespace_}};
  if (job.parent_id.empty()) return out;
  out["parent_id"] = job.parent_id;
  for (const std::string kind : {"dispatch", "periodic"})
    if (const std::string start = job.parent_id + "/" + kind + "-"; job.id.starts_with(start))
      out[kind + "_id"] = job.id.substr(start.size());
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
