// What a job's own allocations mean for the placement of a replacement.
#pragma once

#include "core/scheduler/absences.hpp"
#include "core/scheduler/pass.hpp"

namespace core::scheduler {

/// The room for one more allocation of the group if the nodes had only `own`, the job's allocations by slot.
Room room_beside(const std::map<SlotIndex, AllocList>& own, Cluster& cluster, Selector& selector,
                 const model::TaskGroup& group);

/// Whether the job's own allocations keep the group off every node, so that no other job's end can make room.
bool is_own_obstacle(Pass& pass, const model::TaskGroup& group);

/// A replacement that overlaps cannot use the old allocation's room, which must not cost the group its spread or
/// affinity. Returns the best node that is no worse than the old one's and has room, or else the old one's node.
/// Returns no_slot if the selector may choose freely.
SlotIndex slot_that_keeps_balance(Pass& pass, const Missing& missing);

}  // namespace core::scheduler
