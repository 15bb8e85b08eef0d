#include "core/server/leader/gates/batch_queue.hpp"

#include <algorithm>
#include <array>
#include <tuple>

#include "core/describe/text.hpp"
#include "core/scheduler/selector.hpp"
#include "core/state/gates.hpp"

namespace core::server {
namespace {

// Nomad counts finished allocations until it collects them, by default after this time. We keep some for longer.
constexpr Duration counted_after_end = 4h;

// Returns null unless the queue has dynamic priorities with all their blocks.
const model::DynamicPriority* dynamic_of(const model::NodePool& pool) {
  if (!pool.batch_queue_config || !pool.batch_queue_config->dynamic_priority) return nullptr;
  const model::DynamicPriority& dynamic = *pool.batch_queue_config->dynamic_priority;
  return dynamic.tenant_fairshare && dynamic.age && dynamic.job_size ? &dynamic : nullptr;
}

double weighted(std::int32_t weight, std::int64_t part, std::int64_t whole) {
  if (whole <= 0) return 0;
  return weight * static_cast<double>(std::clamp<std::int64_t>(part, 0, whole)) / static_cast<double>(whole);
}

}  // namespace

TenantShares tenant_shares(const state::State& state, const model::NodePool& pool, WallTime now) {
  TenantShares out;
  const model::DynamicPriority* const dynamic = dynamic_of(pool);
  if (dynamic == nullptr) return out;
  state.scan_jobs("*", "", [&](const model::Job& job, const state::Ref<model::Job>&) {
    const auto tenant = job.node_pool == pool.name ? state::queue_tenant(&pool, job) : std::nullopt;
    if (!tenant) return true;
    out.charge(*tenant, {});
    // The copy frees the cold rows that are read through it.
    state::State(state).allocs_of_job(job.namespace_, job.id, [&](const state::Ref<model::Allocation>& alloc) {
      const bool is_history = alloc->client_terminal() && now - WallTime{alloc->modify_time} > counted_after_end;
      if (!is_history && std::ranges::count(dynamic->tenant_fairshare->exclude_alloc_statuses,
                                            describe::text_of(alloc->client_status)) == 0)
        out.charge(*tenant, model::used_by(alloc->allocated_resources));
      return true;
    });
    return true;
  });
  return out;
}

model::Capacity requested_by(const model::Job& job) {
  model::Capacity out;
  for (const model::TaskGroup& group : job.task_groups) {
    const model::Capacity one = model::used_by(scheduler::resources_of(group));
    out += {.cpu = one.cpu * group.count.value_or(1), .memory_mb = one.memory_mb * group.count.value_or(1)};
  }
  return out;
}

QueuePriority queue_priority(const model::NodePool& pool, const model::Job& job, const TenantShares& shares,
                             Duration waited) {
  const model::DynamicPriority* const dynamic = dynamic_of(pool);
  if (dynamic == nullptr) return {};
  const model::QueueJobSize& size = *dynamic->job_size;
  const model::TenantFairshare& fair = *dynamic->tenant_fairshare;
  const model::Capacity asked = requested_by(job);
  model::Capacity others = shares.total;
  if (const auto own = shares.by_tenant.find(state::queue_tenant(&pool, job).value_or(""));
      own != shares.by_tenant.end())
    others -= own->second;
  return {
      .base = job.priority,
      .cpu = static_cast<std::int64_t>(weighted(size.cpu_weight, size.cpu_max - asked.cpu, size.cpu_max)),
      .memory =
          static_cast<std::int64_t>(weighted(size.memory_weight, size.memory_max - asked.memory_mb, size.memory_max)),
      .fairshare = static_cast<std::int64_t>(weighted(fair.cpu_weight, others.cpu, shares.total.cpu) +
                                             weighted(fair.memory_weight, others.memory_mb, shares.total.memory_mb)),
      .age = static_cast<std::int64_t>(weighted(dynamic->age->weight, waited.count(), dynamic->age->max.count()))};
}

std::vector<QueuedJob> queued_jobs(const state::State& state, const model::NodePool& pool, WallTime now) {
  const TenantShares shares = tenant_shares(state, pool, now);
  std::vector<QueuedJob> out;
  state.rows<state::JobGates>("", [&](const state::Ref<model::JobGate>& gate) {
    if (gate->stage != model::GateStage::queue && gate->stage != model::GateStage::placing) return true;
    const auto job = state.job(gate->namespace_, gate->job_id);
    if (job != nullptr && job->node_pool == pool.name)
      out.push_back(
          {gate, state::queue_tenant(&pool, *job).value_or(""), queue_priority(pool, *job, shares, now - gate->since)});
    return true;
  });
  std::ranges::stable_sort(out, {}, [](const QueuedJob& one) {
    return std::tuple(one.gate->waits(), -one.priority.total(), one.gate->create_index);
  });
  std::size_t position = 0;
  for (QueuedJob& one : out) one.position = one.gate->waits() ? ++position : 0;
  return out;
}

std::string refusal_of_queue(const model::BatchQueueConfig& queue) {
  if (queue.fifo.has_value() == queue.dynamic_priority.has_value())
    return "exactly one of fifo and dynamic_priority is required";
  if (queue.constraint_timeout < Duration{}) return "constraint_timeout must not be negative";
  if (!queue.dynamic_priority) return {};
  const auto& [interval, fair, age, size] = *queue.dynamic_priority;
  if (interval <= Duration{}) return "calc_interval must be positive";
  if (!fair || !age || !size) return "dynamic_priority requires the blocks tenant_fairshare, age and job_size";
  if (fair->tenant_type != "namespace" && fair->tenant_type != "metadata")
    return R"(tenant_type must be "namespace" or "metadata")";
  if (fair->tenant_type == "metadata" && fair->metadata_key.empty())
    return R"(tenant_type "metadata" requires metadata_key)";
  constexpr std::array<std::string_view, 6> statuses{"pending", "running", "complete", "failed", "lost", "unknown"};
  for (const std::string& status : fair->exclude_alloc_statuses)
    if (std::ranges::count(statuses, status) == 0)
      return "exclude_alloc_statuses: \"" + status + "\" is not a client status";
  if (std::min<std::int64_t>({fair->cpu_weight, fair->memory_weight, age->weight, age->max.count(), size->cpu_weight,
                              size->cpu_max, size->memory_weight, size->memory_max}) < 0)
    return "weights and maximums must not be negative";
  return {};
}

}  // namespace core::server
