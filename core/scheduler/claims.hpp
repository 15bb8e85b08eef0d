// What each allocation of a service or batch job is now, and so whether it has a claim to its instance.
#pragma once

#include <cstdint>
#include <optional>

#include "core/scheduler/progress.hpp"
#include "core/scheduler/rollout.hpp"

namespace core::scheduler {

enum class Standing {
  running,    // or starting, on a node that is in touch
  unheard,    // its node is back, but its client has not reported on it yet
  migrating,  // a drain or an operator wants it replaced
  away,       // its node is silent, and `lost_after` has not passed
  cut_off,    // its node is given up, but its client may not have stopped it yet (`stop_on_client_after`)
  lost,       // its node is given up
  failed,     // or it is batch work that an operator wants stopped and rescheduled
  done,       // batch work that is not run again, or that a drain ends now
  vacated,    // it has ended, and its instance needs a new allocation; no claim
  over,       // it has ended, and means nothing any more; no claim
};

struct Claim {
  const model::Allocation* alloc = nullptr;
  std::int32_t index = -1;  // in its name
  Standing standing = Standing::over;
  /// Failed or away: when the reschedule policy replaces it. Empty: never, or not before its deployment allows it.
  std::optional<WallTime> replace_at{};
  bool is_due = false;  // `replace_at` has come
  WallTime lost_at{};   // away or cut off: when it counts as lost
};

/// Its node is silent, and its group does not allow a second copy yet: only an operator may have it replaced.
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
