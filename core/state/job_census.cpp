#include "core/state/job_census.hpp"

#include <algorithm>

#include "core/base/natural_order.hpp"
#include "core/model/host_tag.hpp"
#include "core/state/schema.hpp"

namespace core::state {
namespace {

// Whether such a service works depends on more than its allocations.
bool needs_consul_or_ingress(const model::Service& service) {
  const auto names_host = [](const std::string& tag) { return tag.starts_with(model::host_tag); };
  return service.provider == "consul" || std::ranges::any_of(service.tags, names_host) ||
         std::ranges::any_of(service.canary_tags, names_host);
}

bool needs_consul_or_ingress(const model::TaskGroup& group) {
  const auto any = [](const auto& services) {
    return std::ranges::any_of(services, [](const model::Service& one) { return needs_consul_or_ingress(one); });
  };
  return any(group.services) || std::ranges::any_of(group.tasks, any, &model::Task::services);
}

std::int64_t instances_of(const model::Job& job) {
  std::int64_t sum = 0;
  for (const model::TaskGroup& group : job.task_groups) sum += group.count.value_or(0);
  return sum;
}

std::string natural_key_of(const model::Job& job) {
  std::string key = job.namespace_ + '\0';
  base::append_natural_text(key, job.id);
  key += job.id;
  key.shrink_to_fit();
  return key;
}

}  // namespace

std::optional<Routine> routine_of(const model::Job& job) {
  if (!job.parent_id.empty()) return std::nullopt;
  if (job.stop) return Routine::stopped;
  if (job.is_periodic() || job.is_parameterized() ||
      std::ranges::any_of(job.task_groups, [](const auto& group) { return group.max_run_duration.has_value(); }))
    return std::nullopt;
  if (job.is_batch() && job.status == model::JobStatus::dead) return Routine::complete;
  if (job.is_service() && job.status == model::JobStatus::running && instances_of(job) > 0 &&
      std::ranges::none_of(job.task_groups, [](const auto& group) { return needs_consul_or_ingress(group); }))
    return Routine::serving;
  return std::nullopt;
}

void JobCensus::Tally::count(const model::Job& job, std::int64_t more) {
  const auto routine = routine_of(job);
  if (routine == Routine::stopped) stopped += more;
  if (routine == Routine::complete) complete += more;
  if (routine != Routine::serving) return;
  serving += more;
  instances += more * instances_of(job);
}

void JobCensus::change(const model::Job* before, const model::Job* after) {
  const model::Job& job = after != nullptr ? *after : *before;
  const bool was_counted = before != nullptr && routine_of(*before);
  const bool is_counted = after != nullptr && routine_of(*after);
  count_reason(job.namespace_, job.id,
               (after != nullptr && !is_counted ? 1 : 0) - (before != nullptr && !was_counted ? 1 : 0));
  if (!was_counted && !is_counted) return;
  Tally& tally = tallies_.writable(job.namespace_);
  if (was_counted) tally.count(*before, -1);
  if (is_counted) tally.count(*after, 1);
  if (tally == Tally{}) tallies_.erase(job.namespace_);
  if (!was_counted) by_name_.insert_or_assign(natural_key_of(job), true);
  if (!is_counted) by_name_.erase(natural_key_of(job));
}

void JobCensus::count_reason(std::string_view namespace_, std::string_view job_id, std::int64_t more) {
  if (more == 0) return;
  const std::string key = job_key(namespace_, job_id);
  auto& count = exceptions_.writable(key);
  count += more;
  if (count == 0) exceptions_.erase(key);
}

}  // namespace core::state
