#include "core/scheduler/canaries.hpp"

namespace core::scheduler {

bool Canaries::take(const Claim& claim) {
  const model::Allocation& alloc = *claim.alloc;
  if (!has_canary_mark(alloc) || is_promoted(alloc)) return false;
  if (!rollout_.is_of_current(alloc) || rollout_.has_failed())
    repair_.stop(claim, not_needed);
  else if (claim.standing == Standing::vacated)
    vacated_.insert(claim.index);
  else
    claims_.push_back(claim);
  return true;
}

// Checks the deployment instead of the allocation's canary flag, because promotion clears that flag only on canaries
// that are healthy at the time.
bool Canaries::is_promoted(const model::Allocation& alloc) const {
  const auto deployment = snapshot_.deployment(alloc.deployment_id);
  if (deployment == nullptr) return false;
  const auto state = deployment->task_groups.find(alloc.task_group);
  return state != deployment->task_groups.end() && state->second.promoted;
}

std::uint64_t Canaries::keep_up(std::int32_t desired, const Instances& instances,
                                const std::set<std::int32_t>& outdated) {
  const Instances canaries(group_, claims_);
  repair_.clear_away(canaries);
  std::set<std::int32_t> used;
  std::uint64_t unchanged = 0;
  for (const auto& [index, holder] : canaries.holders()) {
    if (std::ssize(used) >= desired) {
      repair_.stop(holder, not_needed);
      continue;
    }
    used.insert(index);
    if (!repair_.mend(index, holder, nullptr, true)) ++unchanged;
  }
  if (rollout_.has_failed()) return unchanged;

  const auto place = [&](std::int32_t index) {
    if (std::ssize(used) < desired && used.insert(index).second) repair_.fill(index, nullptr, true);
  };
  for (const std::int32_t index : vacated_) place(index);
  if (rollout_.is_paused()) return unchanged;
  // The canary for an instance above the count takes a free index instead.
  for (const std::int32_t index : outdated)
    if (index < group_.count.value_or(1)) place(index);
  for (std::int32_t index = 0; std::ssize(used) < desired; ++index)
    if (!instances.holders().contains(index)) place(index);
  return unchanged;
}

}  // namespace core::scheduler
