#include "core/scheduler/disruption.hpp"

#include <algorithm>

#include "core/model/serving.hpp"
#include "core/scheduler/roster.hpp"

namespace core::scheduler {

Harm& Harm::operator+=(const Harm& more) {
  outages += more.outages;
  over_budget += more.over_budget;
  serving += more.serving;
  repeats += more.repeats;
  return *this;
}

bool Disruption::serves(const model::Allocation& alloc) const {
  return alloc.serves() && model::is_serving(alloc, snapshot_->node(alloc.node_id).get());
}

Disruption::Service* Disruption::service_of(const model::Allocation& alloc) {
  if (alloc.job == nullptr || !alloc.job->is_service()) return nullptr;
  const auto [place, is_new] = services_.try_emplace({alloc.job_id, alloc.task_group, alloc.namespace_});
  Service& service = place->second;
  if (!is_new) return &service;
  const auto job = snapshot_->job(alloc.namespace_, alloc.job_id);
  if (const model::TaskGroup* const group = job != nullptr ? job->find_group(alloc.task_group) : nullptr)
    service.required = min_serving(*group);
  snapshot_->allocs_of_job(alloc.namespace_, alloc.job_id, [&](const state::Ref<model::Allocation>& other) {
    if (other->task_group == alloc.task_group && serves(*other)) ++service.serving;
    return true;
  });
  return &service;
}

Harm Disruption::harm_of(const model::Allocation& alloc) {
  const Service* const service = service_of(alloc);
  Harm harm{.serving = serves(alloc) ? 1 : 0, .repeats = service != nullptr ? service->evicted : 0};
  if (service == nullptr || harm.serving == 0) return harm;
  harm.outages = service->serving == 1 ? 1 : 0;
  harm.over_budget = std::max(0, service->required - (service->serving - 1));
  return harm;
}

void Disruption::count(const model::Allocation& alloc, std::int32_t by) {
  Service* const service = alloc.terminal() ? nullptr : service_of(alloc);
  if (service == nullptr) return;
  service->evicted += by;
  if (serves(alloc)) service->serving -= by;
}

}  // namespace core::scheduler
