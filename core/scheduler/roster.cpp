#include "core/scheduler/roster.hpp"

#include <algorithm>
#include <limits>

#include <fmt/format.h>

#include "core/base/check.hpp"
#include "core/model/serving.hpp"
#include "core/model/volume_use.hpp"
#include "core/scheduler/balance.hpp"
#include "core/scheduler/late_update.hpp"
#include "core/scheduler/pacing.hpp"
#include "core/scheduler/progress.hpp"
#include "core/scheduler/reschedule.hpp"

namespace core::scheduler {
namespace {

// Whether a migration always starts the replacement first. A `distinct_property` can force the old one to stop first.
bool migrates_with_overlap(const model::Job& job, const model::TaskGroup& group) {
  const auto is_limit = [](const model::Constraint& one) { return one.operand == "distinct_property"; };
  return group.migrate && group.migrate->start_before_stop && model::overlap_refusal(group).empty() &&
         std::ranges::none_of(job.constraints, is_limit) && std::ranges::none_of(group.constraints, is_limit);
}

bool is_unpromoted_canary(const state::State& state, const model::Allocation& alloc) {
  if (!alloc.deployment_status || !alloc.deployment_status->canary) return false;
  const auto deployment = state.deployment(alloc.deployment_id);
  if (deployment == nullptr) return false;
  const auto group = deployment->task_groups.find(alloc.task_group);
  return group != deployment->task_groups.end() && !group->second.promoted;
}

// Whether the job asks that checks with this result pace nothing. If updates ignore the checks, the job can be deployed
// with one that never passes, so nothing else waits for a first pass either.
bool overlooks(model::Serving result, const model::Allocation& alloc, const model::TaskGroup& group,
               Roster::Purpose purpose) {
  if (result != model::Serving::checks_pending && result != model::Serving::checks_failing) return false;
  if (purpose == Roster::Purpose::migration && group.migrate && group.migrate->health_check == "task_states")
    return true;
  const auto& update = alloc.job->find_group(group.name)->update;
  return update && update->health_check != "checks" &&
         (purpose == Roster::Purpose::update || result == model::Serving::checks_pending);
}

}  // namespace

Roster::Roster(const state::State& state, const model::Job& job, const model::TaskGroup& group, Purpose purpose,
               std::span<const model::Allocation* const> allocs)
    : state_(state), job_(job), group_(group), purpose_(purpose) {
  const auto deployment = state.latest_deployment(job.namespace_, job.id);
  if (deployment != nullptr && deployment->active() && deployment->job_version == job.version &&
      deployment->job_create_index == job.create_index)
    deployment_id_ = deployment->id;
  for (const model::Allocation* const alloc : allocs) {
    check(alloc->task_group == group.name, "a roster has the allocations of one group");
    if (alloc->server_terminal() ||
        (alloc->terminal() && (!counts_as_failed(*alloc) || !alloc->next_allocation.empty())))
      continue;
    if (job.is_per_node()) {
      const auto node = state.node(alloc->node_id);
      if (!model::is_reachable(node.get()) || (alloc->terminal() && (!node->ready() || is_older(*alloc, job))))
        continue;
    }
    instances_[alloc->id].alloc = alloc;
  }
  wanted_ = job.is_per_node() ? std::ssize(instances_) : group.count.value_or(1);
  for (auto& [id, instance] : instances_) {
    instance = judge(*instance.alloc);
    count(instance, 1);
    if (purpose == Purpose::update && instance.is_under_way && !instance.alloc->deployment_id.empty() &&
        instance.alloc->health().has_value())
      unhealthy_ = instance.alloc;
  }
}

Roster::Instance Roster::judge(const model::Allocation& alloc) const {
  Instance out{&alloc, standing_of(alloc), false, !job_.is_per_node() && is_unpromoted_canary(state_, alloc)};
  if (purpose_ == Purpose::update) {
    const bool is_updated = alloc.deployment_id.empty()
                                ? !alloc.terminal() && !is_older(alloc, job_) && is_late_update(state_, alloc)
                                : alloc.deployment_id == deployment_id_;
    out.is_under_way = is_updated && !was_healthy(alloc);
    const bool needs_health = is_updated || !alloc.deployment_id.empty() || alloc.health().has_value();
    if (out.standing == Standing::serving && needs_health && !was_healthy(alloc)) out.standing = Standing::unproven;
  } else if (purpose_ == Purpose::migration && out.standing > Standing::failed) {
    // As in Nomad, any verdict ends a migration, so that `healthy_deadline` bounds the wait.
    const auto previous = alloc.health().has_value()
                              ? nullptr
                              : state_.alloc(alloc.handover ? alloc.handover->from : alloc.previous_allocation);
    out.is_under_way = alloc.is_migrating() || (previous != nullptr && previous->is_migrating());
    if (out.standing == Standing::serving && !alloc.health().has_value()) out.standing = Standing::unproven;
  } else if (purpose_ == Purpose::restart) {
    out.is_under_way = out.standing == Standing::leaving ||
                       (out.standing == Standing::failing && alloc.desired_transition.has_restart_turn());
  }
  return out;
}

Roster::Standing Roster::standing_of(const model::Allocation& alloc) const {
  if (alloc.terminal()) return Standing::failed;
  const auto old =
      alloc.handover && purpose_ != Purpose::restart ? instances_.find(alloc.handover->from) : instances_.end();
  if (old != instances_.end() && model::is_taking_over(alloc, *old->second.alloc)) return Standing::incoming;
  const auto node = state_.node(alloc.node_id);
  const model::Serving serving = model::serving_of(alloc, node.get());
  if (serving == model::Serving::node_unreachable) return Standing::unreachable;
  if (serving != model::Serving::serving && !overlooks(serving, alloc, group_, purpose_))
    return serving != model::Serving::checks_failing || model::fails_steadily(alloc) || alloc.is_migrating() ||
                   alloc.desired_transition.has_restart_turn()
               ? Standing::failing
               : Standing::flapping;
  if (purpose_ == Purpose::restart) {
    // Drains and handovers go first. The end of a turn is the caller's decision.
    const auto next = state_.alloc(alloc.next_allocation);
    if ((node->drain_strategy && !job_.is_per_node()) || (next != nullptr && !next->terminal()))
      return Standing::leaving;
  } else if (alloc.desired_transition.has_restart_turn()) {
    return Standing::failing;
  }
  // If the roster lacks the replacement, the caller is cancelling the handover.
  const bool leaves = alloc.is_migrating() || (purpose_ != Purpose::lower_count && awaits_stop(state_, alloc) &&
                                               instances_.contains(alloc.next_allocation));
  return leaves ? Standing::leaving : Standing::serving;
}

void Roster::count(const Instance& instance, int by) {
  if (instance.is_under_way) under_way_ += by;
  if (!instance.is_extra && instance.standing == Standing::serving) serving_ += by;
  if (!instance.is_extra && instance.standing == Standing::unproven) unproven_ += by;
  if (!instance.is_extra && instance.standing == Standing::flapping) flapping_ += by;
}

void Roster::correct(const model::Allocation& alloc, Standing standing, bool is_under_way) {
  Instance& instance = instances_[alloc.id];
  count(instance, -1);
  instance = {&alloc, standing, is_under_way, instance.is_extra};
  count(instance, 1);
}

void Roster::add_placements(std::int64_t count) {
  under_way_ += count;
  if (job_.is_per_node()) wanted_ += count;
}

void Roster::leave_out(const model::Allocation& alloc) {
  check(job_.is_per_node(), "only a system job's count depends on its nodes");
  count(instances_.at(alloc.id), -1);
  instances_.erase(alloc.id);
  --wanted_;
}

std::int64_t Roster::limit_for(const model::Allocation& alloc) const {
  if (purpose_ == Purpose::migration) return group_.count.value_or(1) - min_serving(group_);
  if (purpose_ == Purpose::restart) return restart_limit(alloc);
  const bool rolls = purpose_ == Purpose::update && group_.update && group_.update->max_parallel > 0;
  return rolls ? group_.update->max_parallel : std::numeric_limits<std::int32_t>::max();
}

bool Roster::grant(const model::Allocation& alloc) {
  const Standing standing = instances_.try_emplace(alloc.id, Instance{&alloc}).first->second.standing;
  if (standing == Standing::incoming) return true;
  const std::int64_t limit = limit_for(alloc);
  if (unhealthy_ != nullptr || under_way_ >= limit) return false;
  std::int64_t left = standing == Standing::flapping ? 0 : serving_ - 1;
  bool is_harmless =
      standing <= Standing::failing || (standing == Standing::flapping && serving_ + unproven_ + flapping_ > 1);
  if (purpose_ == Purpose::migration) {
    is_harmless |= standing > Standing::unreachable && migrates_with_overlap(job_, group_) &&
                   migrates_with_overlap(*alloc.job, *alloc.job->find_group(group_.name));
  } else {
    is_harmless |=
        standing == Standing::unreachable || (standing == Standing::leaving && purpose_ == Purpose::lower_count);
    // A version that was never found healthy must still be replaceable.
    if (standing == Standing::unproven) left += unproven_;
    if (standing == Standing::leaving) ++left;
  }
  if (!is_harmless && left < wanted_ - (purpose_ == Purpose::lower_count ? 0 : limit)) return false;
  correct(alloc, Standing::leaving, true);
  return true;
}

std::expected<void, Roster::Obstacle> Roster::take(const model::Allocation& alloc) {
  if (grant(alloc)) return {};
  return std::unexpected(obstacle_for(alloc));
}

AllocList Roster::take_some(AllocList candidates) {
  AllocList taken;
  for (const model::Allocation* const alloc : in_order(std::move(candidates)))
    if (grant(*alloc)) taken.push_back(alloc);
  return taken;
}

Roster::Obstacle Roster::obstacle_for(const model::Allocation& alloc) const {
  using enum Obstacle::Kind;
  if (limit_for(alloc) <= 0) return {forbidden, nullptr, "max_parallel is 0"};
  Obstacle out{missing, nullptr, fmt::format("only {} of {} allocations serve", serving_, wanted_)};
  const bool is_at_limit = under_way_ >= limit_for(alloc);
  for (const auto& [id, one] : instances_) {
    if (one.standing == Standing::serving ||
        (!one.is_under_way && (is_at_limit || one.is_extra || one.standing <= Standing::failed)))
      continue;
    const auto [kind, what] = one.alloc == unhealthy_ ? std::pair(unhealthy, "is unhealthy")
                              : one.standing == Standing::leaving || one.alloc->is_migrating()
                                  ? std::pair(leaving, "must be replaced first")
                              : one.is_under_way                   ? std::pair(recovering, "is not healthy yet")
                              : one.standing == Standing::unproven ? std::pair(unproven, "is not healthy yet")
                                                                   : std::pair(not_serving, "does not serve");
    if (kind < out.kind)
      out = {kind, one.alloc, fmt::format("allocation {:.8} on {} {}", id, one.alloc->node_name, what)};
  }
  return out;
}

// The candidates are added to the balance last, so that each one's cost is what its absence would save.
AllocList Roster::in_order(AllocList candidates) const {
  std::map<std::string_view, Balance::Cost> costs;
  // Restarts keep the caller's order, or frequent changes would always restart the same instance.
  if (candidates.size() > 1 && purpose_ != Purpose::restart && has_preferences(job_, group_)) {
    for (const model::Allocation* const alloc : candidates) costs[alloc->id];
    AllocList all;
    for (const auto& [id, one] : instances_)
      if (!costs.contains(id) && one.standing >= Standing::unproven) all.push_back(one.alloc);
    all.insert(all.end(), candidates.rbegin(), candidates.rend());
    std::erase_if(all, [&](const model::Allocation* alloc) { return state_.node(alloc->node_id) == nullptr; });
    std::vector<const model::Node*> nodes;
    for (const model::Allocation* const alloc : all) nodes.push_back(state_.node(alloc->node_id).get());
    Balance balance(job_, group_, nodes);
    for (std::size_t i = 0; i < all.size(); balance.change(i++, 1)) costs[all[i]->id] = balance.cost_on(i);
    std::ranges::stable_sort(candidates, std::greater{}, [&](const auto* alloc) { return costs.at(alloc->id); });
  }
  std::ranges::stable_sort(candidates, {}, [&](const model::Allocation* alloc) {
    const auto found = instances_.find(alloc->id);
    return found != instances_.end() ? found->second.standing : Standing::failed;
  });
  return candidates;
}

std::map<std::string_view, AllocList> allocs_by_group(const state::State& state, const model::Job& job) {
  std::map<std::string_view, AllocList> groups;
  state.allocs_of_job(job.namespace_, job.id, [&](const state::Ref<model::Allocation>& alloc) {
    groups[alloc->task_group].push_back(alloc.get());
    return true;
  });
  return groups;
}

// `next_allocation` is not always set, so a newer allocation of the same instance also counts as a replacement.
AllocList current_allocs(const model::Job& job, AllocList allocs) {
  std::erase_if(
      allocs, [&](const auto* alloc) { return alloc->job == nullptr || alloc->job->create_index != job.create_index; });
  if (std::ranges::none_of(allocs, &model::Allocation::client_terminal)) return allocs;
  std::map<std::array<std::string_view, 2>, std::pair<std::uint64_t, bool>>
      instances;  // newest index; whether one is live
  const auto instance_of = [&](const model::Allocation& alloc) -> auto& {
    return instances[{alloc.name, job.is_per_node() ? alloc.node_id : std::string_view()}];
  };
  for (const model::Allocation* const alloc : allocs) {
    auto& [newest, has_live] = instance_of(*alloc);
    newest = std::max(newest, alloc->create_index);
    has_live |= !alloc->terminal();
  }
  std::erase_if(allocs, [&](const model::Allocation* alloc) {
    if (!alloc->client_terminal()) return false;
    const model::TaskGroup* const group = job.find_group(alloc->task_group);
    const auto [newest, has_live] = instance_of(*alloc);
    // A failed canary has the name of an older allocation that runs.
    return job.stop || group == nullptr || alloc->index() >= group->count.value_or(0) ||
           !alloc->next_allocation.empty() || alloc->create_index != newest ||
           (has_live && alloc->client_status != model::ClientStatus::failed);
  });
  return allocs;
}

std::int32_t restart_limit(const model::Allocation& alloc) {
  std::int32_t lowest = 0;
  for (const auto& [name, task] : alloc.task_states)
    if (task.restart_max_parallel > 0 && (lowest == 0 || task.restart_max_parallel < lowest))
      lowest = task.restart_max_parallel;
  return lowest;
}

std::int32_t min_serving(const model::TaskGroup& group) {
  return group.count.value_or(1) - (group.migrate ? group.migrate->max_parallel : 1);
}

std::int32_t system_canaries(const model::UpdateStrategy& update, std::int64_t changing) {
  const std::int64_t share = (changing * std::max(0, update.canary) + 99) / 100;
  return static_cast<std::int32_t>(std::min<std::int64_t>({update.max_parallel, share, changing}));
}

}  // namespace core::scheduler
