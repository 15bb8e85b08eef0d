#include "core/scheduler/pacing.hpp"

#include <algorithm>
#include <map>
#include <string_view>

#include "core/model/serving.hpp"
#include "core/model/volume_use.hpp"

namespace core::scheduler {
namespace {

using MoveList = std::vector<state::Ref<model::Allocation>>;

// Whether a migration always starts the replacement first. A `distinct_property` can force the old one to stop first.
bool migrates_with_overlap(const model::Job& job, const model::TaskGroup& group) {
  const auto is_limit = [](const model::Constraint& one) { return one.operand == "distinct_property"; };
  return group.migrate && group.migrate->start_before_stop && model::overlap_refusal(group).empty() &&
         std::ranges::none_of(job.constraints, is_limit) && std::ranges::none_of(group.constraints, is_limit);
}

/// Counts the allocations of one group.
class GroupPace {
 public:
  GroupPace(const state::State& state, const model::Job& job, const model::TaskGroup& group)
      : state_(state), job_(job), group_(group) {}

  void add(const state::Ref<model::Allocation>& alloc, MoveWish wish) {
    const auto previous = state_.alloc(alloc->handover ? alloc->handover->from : alloc->previous_allocation);
    if (previous != nullptr && model::is_taking_over(*alloc, *previous)) {
      if (wish == MoveWish::move) extra_.push_back(alloc);
      return;
    }
    if (wish == MoveWish::moving) {
      ++migrating_;
      return;
    }
    const model::Serving serving = serving_of(*alloc);
    // The client reports health only after `min_healthy_time`. Canaries are not part of the count.
    const auto& status = alloc->deployment_status;
    if (!status || !status->healthy) {
      if (previous != nullptr && previous->desired_transition.migrate.value_or(false)) ++migrating_;
    } else if (!status->canary && serving == model::Serving::serving && !awaits_stop(state_, *alloc)) {
      ++serving_;
    }
    // An allocation on an unreachable node may still serve.
    const bool is_sick = serving != model::Serving::serving && serving != model::Serving::node_unreachable;
    if (wish != MoveWish::move) return;
    const bool stays_up = serving == model::Serving::serving && migrates_with_overlap(job_, group_) &&
                          migrates_with_overlap(*alloc->job, *alloc->job->find_group(group_.name));
    (is_sick ? sick_ : stays_up ? overlapping_ : well_).push_back(alloc);
  }

  void choose(MoveList& out) const {
    const auto take = [&](const MoveList& from, std::int64_t limit) {
      const std::int64_t taken = std::clamp<std::int64_t>(limit, 0, std::ssize(from));
      out.insert(out.end(), from.begin(), from.begin() + taken);
      return taken;
    };
    const std::int64_t max_parallel = group_.migrate ? group_.migrate->max_parallel : 1;
    take(extra_, std::ssize(extra_));
    const std::int64_t migrating = migrating_ + take(sick_, max_parallel - migrating_);
    const std::int64_t overlapping = take(overlapping_, max_parallel - migrating);
    take(well_, max_parallel - overlapping - std::max(group_.count.value_or(1) - serving_, migrating));
  }

 private:
  // With `health_check = "task_states"`, the job asks that migrations ignore its checks.
  model::Serving serving_of(const model::Allocation& alloc) const {
    if (alloc.desired_transition.has_restart_turn()) return model::Serving::tasks_not_running;
    const model::Serving serving = model::serving_of(alloc, state_.node(alloc.node_id).get());
    const bool by_checks = serving == model::Serving::checks_pending || serving == model::Serving::checks_failing;
    return by_checks && group_.migrate && group_.migrate->health_check == "task_states" ? model::Serving::serving
                                                                                        : serving;
  }

  const state::State& state_;
  const model::Job& job_;
  const model::TaskGroup& group_;
  std::int64_t serving_ = 0;
  std::int64_t migrating_ = 0;
  MoveList extra_;  // replacements whose old allocation still runs, so moving them costs nothing
  MoveList sick_;
  MoveList overlapping_;  // they serve until their replacements do, so they need not wait for sick instances
  MoveList well_;
};

}  // namespace

bool awaits_stop(const state::State& state, const model::Allocation& alloc) {
  const auto next = state.alloc(alloc.next_allocation);
  return next != nullptr && model::is_taking_over(*next, alloc) && !next->handover->overlaps();
}

std::vector<state::Ref<model::Allocation>> next_moves(const state::State& state, const model::Job& job,
                                                      base::FunctionRef<MoveWish(const model::Allocation&)> wish_of) {
  std::map<std::string_view, GroupPace> groups;
  state.allocs_of_job(job.namespace_, job.id, [&](const state::Ref<model::Allocation>& alloc) {
    // The scheduler stops the allocations of a removed group.
    const model::TaskGroup* const group = alloc->terminal() ? nullptr : job.find_group(alloc->task_group);
    if (group == nullptr) return true;
    const MoveWish wish = alloc->desired_transition.migrate.value_or(false) ? MoveWish::moving : wish_of(*alloc);
    groups.try_emplace(group->name, state, job, *group).first->second.add(alloc, wish);
    return true;
  });
  MoveList out;
  for (const auto& [name, group] : groups) group.choose(out);
  return out;
}

}  // namespace core::scheduler
