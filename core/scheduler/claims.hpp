// Classifies the allocations of a service or batch job, to decide which have a claim to an instance index.
#pragma once

#include <cstdint>
#include <optional>

#include "core/scheduler/progress.hpp"
#include "core/scheduler/rollout.hpp"

namespace core::scheduler {

enum class Standing {
  running,    // running or starting on a connected node
  unheard,    // the node reconnected, but has not reported the allocation yet
  migrating,  // a drain or an operator has requested a replacement
  away,       // the node is disconnected, and `lost_after` has not passed
  cut_off,    // the node is lost, but may not have stopped the allocation yet (`stop_on_client_after`)
  lost,       // the node is lost
  failed,     // failed, or batch work that an operator stopped for rescheduling
  done,       // batch work that must not run again, or that a drain now stops permanently
  vacated,    // terminal, and the instance needs a new allocation; no claim
  over,       // terminal and no longer relevant; no claim
};

struct Claim {
  const model::Allocation* alloc = nullptr;
  std::int32_t index = -1;  // the index in the allocation's name
  Standing standing = Standing::over;
  /// For `failed` and `away`: when the reschedule policy replaces the allocation. Unset if the allocation is never
  /// replaced or must wait for its deployment.
  std::optional<WallTime> replace_at{};
  bool is_due = false;  // `replace_at` has been reached
  WallTime lost_at{};   // for `away` and `cut_off`: when the allocation becomes lost
};

/// Whether the node is unreachable and the group does not allow a second copy yet. Only an operator can then force a
/// replacement.
bool forbids_replacement(const Claim& claim);

/// Whether the node is down or no longer known.
bool is_node_gone(const state::State& snapshot, const model::Allocation& alloc);

/// Classifies the allocations of one group. All arguments must outlive it.
class Classifier {
 public:
  Classifier(const state::State& snapshot, const model::Job& job, const model::Evaluation& eval, WallTime now,
             const Rollout& rollout, const Progress& progress)
      : snapshot_(snapshot), job_(job), eval_(eval), now_(now), rollout_(rollout), progress_(progress) {}

  Claim claim_of(const model::Allocation& alloc) const;

 private:
  void classify_live(Claim& claim) const;
  void classify_silent(Claim& claim, bool node_is_gone) const;
  void classify_migrating(Claim& claim, const model::Node& node) const;
  void classify_ended(Claim& claim) const;
  void classify_failed(Claim& claim) const;
  void reschedule(Claim& claim, std::optional<WallTime> at) const;
  bool is_from_before_a_stop(const model::Allocation& alloc) const;
  WallTime now_for(const model::Allocation& alloc) const;

  const state::State& snapshot_;
  const model::Job& job_;
  const model::Evaluation& eval_;
  WallTime now_;
  const Rollout& rollout_;
  const Progress& progress_;
};

}  // namespace core::scheduler
