#include "core/scheduler/absences.hpp"

#include <algorithm>
#include <map>
#include <set>

#include "core/model/serving.hpp"
#include "core/scheduler/claims.hpp"
#include "core/scheduler/job_diff.hpp"
#include "core/scheduler/own_allocs.hpp"
#include "core/scheduler/roster.hpp"

namespace core::scheduler {
namespace {

// The newest earlier version among the allocations, or `job` if there is none.
const model::Job& earlier_version(const model::Job& job, const AllocList& allocs) {
  const model::Job* found = &job;
  for (const model::Allocation* const alloc : allocs)
    if (alloc->job != nullptr && is_older(*alloc, job) && (found == &job || alloc->job->version > found->version))
      found = alloc->job.get();
  return *found;
}

Absence::Reason reason_of(const Claim& claim, const Rollout& rollout) {
  using enum Absence::Reason;
  if (claim.standing == Standing::away) return claim.replace_at ? delayed : silent;
  if (claim.standing == Standing::cut_off || claim.standing == Standing::unheard) return delayed;
  if (claim.standing != Standing::failed) return unplaced;
  // A deployment that goes on either has such an allocation rescheduled, or fails.
  const bool is_on_trial = rollout.is_of_current(*claim.alloc) && !rollout.has_failed() && !was_healthy(*claim.alloc);
  return claim.replace_at || is_on_trial ? delayed : failed;
}

model::Evaluation placeholder_eval(const model::Job& job) {
  model::Evaluation eval;
  eval.id = "none";  // not the follow-up of any allocation
  eval.namespace_ = job.namespace_;
  eval.job_id = job.id;
  return eval;
}

// Of the group's allocations, only `kept` take room. A new one would get `version`.
Room room_with(const state::State& state, const model::Job& job, const model::Job& version,
               const model::TaskGroup& wanted, const AllocList& kept) {
  NodeView nodes;
  nodes.update(state);
  Cluster cluster(state, nodes, job.namespace_, job.id, version);
  Rng rng;  // the order of the nodes does not matter here
  Selector selector(cluster, version, Algorithm::binpack, 0, rng);
  std::set<std::string_view> staying;
  for (const model::Allocation* const alloc : kept) staying.insert(alloc->id);
  std::map<SlotIndex, AllocList> own;
  const Rollout rollout(state, &job, placeholder_eval(job), true);
  for (const auto& [name, allocs] : scheduler::allocs_by_group(state, job)) {
    const model::TaskGroup* const group = job.find_group(name);
    // A lower count waits for the promotion.
    const bool keeps_all = group != nullptr && !job.is_per_node() && rollout.part_of(*group).canarying();
    for (const model::Allocation* const alloc : allocs) {
      if (alloc->terminal()) continue;
      if (name == wanted.name ? staying.contains(alloc->id)
                              : keeps_all || (group != nullptr && alloc->index() < group->count))
        own[cluster.find(alloc->node_id)].push_back(alloc);
      else
        selector.stop(*alloc);
    }
  }
  return room_beside(own, cluster, selector, *version.find_group(wanted.name));
}

}  // namespace

Absences::Absences(const state::State& state, const model::Job& job, const model::TaskGroup& group,
                   const AllocList& present, const AllocList& absent, const AllocList& others)
    : state_(state), job_(job), group_(group), staying_(present) {
  staying_.insert(staying_.end(), others.begin(), others.end());
  if (!job.is_per_node())
    find_in_service_job(present, absent);
  else
    for (const model::Allocation* const alloc : absent)
      if (alloc->terminal()) all_.push_back({0, alloc, Absence::Reason::failed});
}

void Absences::find_in_service_job(const AllocList& present, const AllocList& absent) {
  using enum Absence::Reason;
  const model::Evaluation eval = placeholder_eval(job_);
  const Rollout rollout(state_, &job_, eval, true);
  const bool is_held = rollout.governs(group_) && !rollout.goes_on(rollout.part_of(group_));
  if (is_held) version_ = &earlier_version(job_, present);

  std::map<std::int32_t, const model::Allocation*> newest;
  for (std::int32_t index = 0; index < group_.count.value_or(1); ++index)
    newest.emplace_hint(newest.end(), index, nullptr);
  for (const model::Allocation* const alloc : present) newest.erase(alloc->index());
  if (newest.empty()) return;
  for (const model::Allocation* const alloc : absent)
    if (const auto one = newest.find(alloc->index()); one != newest.end())
      if (one->second == nullptr || one->second->create_index < alloc->create_index) one->second = alloc;

  bool is_blocked = false;
  state_.evals_of_job(job_.namespace_, job_.id, [&](const state::Ref<model::Evaluation>& one) {
    return !(is_blocked = one->status == model::EvalStatus::blocked);
  });
  const AllocList allocs = allocs_by_group(state_, job_)[group_.name];
  const Progress progress(rollout.current_id(), allocs);
  // The time of the last write replaces the clock. A later time only brings a replacement closer.
  const auto claim_of = [&](const model::Allocation& alloc) {
    return Classifier(state_, job_, eval, WallTime{alloc.modify_time}, rollout, progress).claim_of(alloc);
  };
  // Like RepairVersions, a held deployment fills only the instances that the group has had.
  const auto is_new = [&](std::int32_t index) {
    return (version_ == &job_ || index >= version_->find_group(group_.name)->count.value_or(1)) &&
           std::ranges::none_of(allocs, [&](const model::Allocation* one) {
             return one->index() == index && claim_of(*one).standing == Standing::vacated;
           });
  };
  // An allocation on a disconnected node counts for `distinct_property` until it is lost, even once it is replaced.
  const auto find_room = [&](const model::Job& version) {
    AllocList kept = staying_;
    for (const model::Allocation* const one : allocs)
      if (one->index() < group_.count && claim_of(*one).standing == Standing::away) kept.push_back(one);
    return kept.size() == staying_.size() && &version == version_ ? room()
                                                                  : room_with(state_, job_, version, group_, kept);
  };
  // Like RepairVersions, a held deployment replaces an allocation with its own version.
  const auto version_for = [&](const model::Allocation* alloc) -> const model::Job& {
    if (!is_held || alloc == nullptr || alloc->job == nullptr) return *version_;
    const bool keeps_version = is_older(*alloc, job_) && (rollout.part_of(group_).canarying() ||
                                                          needs_replacement(*alloc->job, job_, group_.name));
    return keeps_version ? *alloc->job : job_;
  };
  std::map<std::uint64_t, Room> rooms;  // by the version's job_modify_index
  for (const auto& [index, alloc] : newest) {
    Absence& absence = all_.emplace_back(index, alloc);
    if (alloc != nullptr)
      absence.reason = reason_of(claim_of(*alloc), rollout);
    else if (is_held && !rollout.has_failed() && is_new(index))
      absence.reason = held;
    const bool is_back =
        alloc != nullptr && !alloc->terminal() && model::is_reachable(state_.node(alloc->node_id).get());
    // Only a blocked evaluation makes the leader follow the other nodes. Without one, the delay's end decides.
    if (absence.reason == delayed && !is_blocked) continue;
    if (!absence.can_come() || is_back) continue;
    const model::Job& version = version_for(alloc);
    const auto [found, is_first] = rooms.try_emplace(version.job_modify_index);
    if (is_first) found->second = find_room(version);
    if (found->second != Room::possible) absence.reason = found->second == Room::own_job ? own_job : no_node;
  }
}

Room Absences::room() {
  if (!room_) room_ = room_with(state_, job_, *version_, group_, staying_);
  return *room_;
}

}  // namespace core::scheduler
