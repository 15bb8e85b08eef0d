// The instances of a group that have no allocation on a reachable node, and whether each can come.
//
// An instance can come if the cluster brings it back by itself: a reschedule delay passes, or another job frees room.
// It cannot come if that takes an operator, or a machine that is off.
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "core/state/state.hpp"

namespace core::scheduler {

using AllocList = std::vector<const model::Allocation*>;

/// Whether a node could take one more allocation of a group, if all other jobs left it.
enum class Room {
  possible,
  own_job,  // the job's own allocations are in the way, by a static port, their size or a `distinct_` constraint
  no_node,  // no eligible node can run the group at all
};

struct Absence {
  enum class Reason {
    // It can come.
    unplaced,  // it is placed when the scheduler gets to it, or when there is room
    delayed,   // it waits to be rescheduled, or for its client's report
    // It cannot come.
    own_job,  // see Room
    no_node,  // the same
    silent,   // its node is silent, and it may not be replaced
    failed,   // it is not rescheduled
    held,     // it is new, and the deployment is paused or awaits promotion
  };
  std::int32_t index = 0;
  const model::Allocation* alloc = nullptr;  // the newest one, if it has failed or its node is silent
  Reason reason = Reason::unplaced;

  bool can_come() const { return reason <= Reason::delayed; }
};

class Absences {
 public:
  /// `present` are the allocations that hold instances on reachable nodes, and `absent` those that have failed or are
  /// on silent ones. `others` only take room. The references must outlive this object.
  Absences(const state::State& state, const model::Job& job, const model::TaskGroup& group, const AllocList& present,
           const AllocList& absent, const AllocList& others);

  /// By index. A system job's are its failed allocations.
  const std::vector<Absence>& all() const { return all_; }
  /// The first call walks the nodes.
  Room room();

 private:
  void find_in_service_job(const AllocList& present, const AllocList& absent);

  const state::State& state_;
  const model::Job& job_;
  const model::TaskGroup& group_;
  const model::Job* version_ = &job_;  // that a new allocation would get
  AllocList staying_;                  // the group's allocations that keep their room
  std::vector<Absence> all_;
  std::optional<Room> room_;
};

}  // namespace core::scheduler
