#include "core/client/services/deregistrations.hpp"

#include <algorithm>

namespace core::client {

void Deregistrations::on(Turn&, const AllocChanged& changed) {
  const AllocRunner* const runner = allocs_.find(changed.alloc_id);
  if (runner != nullptr && runner->awaits_deregistration())
    waiting_.insert(changed.alloc_id);
  else
    waiting_.erase(changed.alloc_id);
}

void Deregistrations::wake(Turn& turn) {
  // An undelivered notice may announce a change that neither the reports nor Consul's sync has seen.
  if (!turn.notices.empty()) return;
  for (const std::string& id : waiting_)
    if (is_confirmed(id)) allocs_.find(id)->deregistered(turn);
}

Instant Deregistrations::deadline() const {
  const bool is_due = std::ranges::any_of(waiting_, [&](const std::string& id) { return is_confirmed(id); });
  return is_due ? at_once : Instant::never();
}

bool Deregistrations::is_confirmed(const std::string& alloc_id) const {
  const AllocRunner* const runner = allocs_.find(alloc_id);
  if (runner == nullptr || consul_.is_deregistering(alloc_id)) return false;
  const model::Allocation& alloc = runner->alloc();
  return alloc.server_terminal() || reports_.is_acknowledged(alloc_id) ||
         !has_service(*alloc.job->find_group(alloc.task_group),
                      [](const model::Service& service) { return service.provider == "nomad"; });
}

}  // namespace core::client
