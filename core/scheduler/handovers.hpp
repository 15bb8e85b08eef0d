// Start before stop: a replacement is placed while the old allocation keeps running (model::Handover).
//
// A handover is open while model::is_taking_over() holds, so only plans open and close it. It is finished by stopping
// the old allocation, and cancelled by stopping the replacement. While it is open, the replacement holds the instance:
// it is rescheduled, updated and counted by its deployment like any holder, and its own replacement inherits the
// handover.
//
// Invariant: an allocation is part of at most one open handover.
#pragma once

#include <map>
#include <optional>
#include <span>
#include <string_view>
#include <vector>

#include "core/scheduler/repair.hpp"

namespace core::scheduler {

/// Whether an allocation that is marked for migration keeps running until its replacement is ready. `group` is from
/// the job's current version.
bool migrates_by_handover(const state::State& state, const model::TaskGroup& group, const model::Allocation& alloc,
                          WallTime now);

/// When `old` can be stopped for `next`, unless either changes before then. Unset if `next` is not ready.
std::optional<WallTime> handover_time(const state::State& state, const model::Allocation& old,
                                      const model::Allocation& next);

/// Whether the allocation has failed or has missed its `healthy_deadline`.
bool is_unhealthy(const model::Allocation& alloc);

/// The handovers of one group. Call take(), settle() and begin() in this order.
class Handovers {
 public:
  /// The references must outlive this object.
  Handovers(const state::State& snapshot, const model::Job& job, const model::TaskGroup& group, WallTime now,
            const Rollout& rollout, Reconciled& out)
      : snapshot_(snapshot), job_(job), group_(group), now_(now), rollout_(rollout), out_(out) {}

  /// Finishes or cancels the handovers that are due. One claim of each pair becomes `over`. For a handover that stays
  /// open, the old allocation keeps its claim, so that a lower count judges the instance by what serves.
  void take(std::vector<Claim>& claims);
  /// Makes the replacements the holders. Cancels the handovers whose old allocation has lost its instance.
  void settle(Instances& instances, Repair& repair);
  /// Turns the group's entries in `replacements` into handovers, where the group asks for that.
  void begin(std::span<Missing> replacements) const;

  /// The allocations that take() and settle() have stopped or set aside.
  const std::vector<const model::Allocation*>& set_aside() const { return set_aside_; }
  /// How many open handovers count against `update.max_parallel`, beyond those that await their deployment health.
  std::int32_t uncounted() const;

 private:
  struct Pair {
    Claim old;
    Claim next;
  };
  enum class Decision { wait, finish, cancel };

  Decision decide(const Pair& pair) const;
  bool is_wanted(const Pair& pair) const;
  bool updates_by_handover() const { return rollout_.governs(group_) && group_.update->start_before_stop; }
  void stop(const Claim& claim, std::string_view why);
  void note_extra_room(const model::Allocation& alloc);

  const state::State& snapshot_;
  const model::Job& job_;
  const model::TaskGroup& group_;
  WallTime now_;
  const Rollout& rollout_;
  Reconciled& out_;
  std::map<std::string_view, Pair> open_;  // by the ID of the replacement
  std::vector<const model::Allocation*> set_aside_;
};

}  // namespace core::scheduler
