// Functions of core_scheduler that only programs of earlier releases call.
#include <algorithm>
#include <limits>

#include "core/model/serving.hpp"
#include "core/scheduler/in_service.hpp"
#include "core/scheduler/rollout.hpp"
#include "core/scheduler/roster.hpp"
#include "core/scheduler/scale_in.hpp"

namespace core::scheduler {
namespace {

// From the most to the least useful.
enum class Usefulness { serving, serving_until_moved, starting, failing_checks, unreachable, ended };

Usefulness usefulness_of(const state::State& snapshot, const Claim& claim) {
  const auto node = snapshot.node(claim.alloc->node_id);
  switch (model::serving_of(*claim.alloc, node.get())) {
    case model::Serving::serving:
      return claim.standing == Standing::migrating || node->drain_strategy ? Usefulness::serving_until_moved
                                                                           : Usefulness::serving;
    case model::Serving::tasks_not_running:
    case model::Serving::checks_pending:
      return Usefulness::starting;
    case model::Serving::checks_failing:
      return Usefulness::failing_checks;
    case model::Serving::node_unreachable:
      return Usefulness::unreachable;
    case model::Serving::stopped:
      break;
  }
  return Usefulness::ended;
}

// A failed allocation above the count holds an instance only if it was kept before. Its reschedule policy then applies.
bool may_stay_above_count(const Claim& claim) {
  const model::Allocation& alloc = *claim.alloc;
  if (!alloc.terminal()) return true;
  const model::TaskGroup* const group = alloc.job != nullptr ? alloc.job->find_group(alloc.task_group) : nullptr;
  return group != nullptr && claim.index >= group->count.value_or(1) && alloc.next_allocation.empty();
}

}  // namespace

bool is_in_service(const model::Allocation& alloc) { return is_available(alloc); }

bool is_well(const model::Allocation& alloc) {
  return is_available(alloc) && alloc.health().value_or(alloc.deployment_id.empty());
}

std::set<std::int32_t> indexes_to_drop(const state::State& snapshot, const std::map<std::int32_t, Claim>& holders,
                                       std::int32_t count) {
  std::set<std::int32_t> dropped;
  if (holders.empty() || (holders.begin()->first >= 0 && holders.rbegin()->first < count)) return dropped;
  std::vector<std::pair<Usefulness, std::int32_t>> ranked;
  for (const auto& [index, holder] : holders) {
    if (index < 0 || (index >= count && !may_stay_above_count(holder)))
      dropped.insert(index);
    else if (std::ssize(holders) > count)
      ranked.emplace_back(usefulness_of(snapshot, holder), index);
  }
  std::ranges::sort(ranked);
  for (auto i = static_cast<std::size_t>(count); i < ranked.size(); ++i) dropped.insert(ranked[i].second);
  return dropped;
}

std::int32_t Rollout::may_change(const model::TaskGroup& group, const Part& part,
                                 const std::vector<const model::Allocation*>& kept, bool anything_to_replace) const {
  if (!governs(group) || !anything_to_replace) return std::numeric_limits<std::int32_t>::max();
  if (!goes_on(part)) return 0;
  if (current_ == nullptr) return group.update->max_parallel;
  std::int32_t left = group.update->max_parallel;
  for (const model::Allocation* alloc : kept) {
    if (alloc->deployment_id != current_->id) continue;
    const auto healthy = alloc->deployment_status ? alloc->deployment_status->healthy : std::nullopt;
    if (healthy && !*healthy) return 0;  // replace nothing while the deployment has an unhealthy allocation
    if (!healthy) --left;
  }
  return std::max(0, left);
}

std::size_t Rollout::first_to_go(const model::TaskGroup& group, const AllocList& kept, AllocList& replaced,
                                 std::int32_t allowed) const {
  const auto maximum = std::min(replaced.size(), static_cast<std::size_t>(std::max(0, allowed)));
  if (job_ == nullptr || !governs(group) || maximum == 0) return maximum;
  AllocList all = kept;
  all.insert(all.end(), replaced.begin(), replaced.end());
  Roster roster(*snapshot_, *job_, group, Roster::Purpose::update, all);
  replaced = roster.in_order(replaced);
  return std::min(maximum, roster.take_some(replaced).size());
}

}  // namespace core::scheduler
