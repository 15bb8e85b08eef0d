#include "core/scheduler/repair.hpp"

#include <algorithm>

#include "core/scheduler/disconnect.hpp"
#include "core/scheduler/handovers.hpp"

namespace core::scheduler {

using model::Allocation;
using model::ClientStatus;

void Repair::clear_away(const Instances& instances) {
  for (const Instances::Surplus& one : instances.surplus()) stop(one.claim, one.why);
  for (const Claim& standby : instances.standbys())
    if (standby.standing == Standing::away)
      out_.later.push_back({standby.alloc, standby.lost_at, Later::Reason::silent});
}

void Repair::stop(const Claim& claim, std::string_view why) {
  if (claim.alloc->server_terminal() || (claim.alloc->terminal() && claim.standing != Standing::failed)) return;
  if (claim.standing == Standing::lost || claim.standing == Standing::cut_off)
    out_.stops.push_back({claim.alloc, lost_with_node, ClientStatus::lost});
  else
    out_.stops.push_back({claim.alloc, why});
  ++counts_.stop;
}

bool Repair::mend(std::int32_t index, const Claim& holder, const Version& version, bool canary) {
  const Allocation& alloc = *holder.alloc;
  if (holder.standing != Standing::migrating && holder.standing != Standing::lost && !holder.is_due) {
    leave_in_place(holder);
    return false;
  }
  Missing& missing = place(index, version, canary);
  missing.previous = &alloc;
  if (holder.standing == Standing::migrating) {
    replace_migrating(alloc, missing);
    return true;
  }
  if (holder.standing == Standing::lost) {
    replace_lost(alloc, missing);
  } else if (holder.standing == Standing::failed) {
    replace_failed(alloc, missing);
  } else {
    // The disconnected allocation keeps running and may reconnect.
    missing.rescheduled = true;
    out_.later.push_back({&alloc, holder.lost_at, Later::Reason::silent});
  }
  ++counts_.place;
  ++starting_;
  return true;
}

void Repair::fill(std::int32_t index, const Version& version, bool canary) {
  place(index, version, canary);
  ++(canary ? counts_.canary : counts_.place);
  ++starting_;
}

Missing& Repair::place(std::int32_t index, const Version& version, bool canary) {
  if (version == nullptr && !canary) renewed_.push_back(index);
  return out_.missing.emplace_back(Missing{.group = version != nullptr ? version->find_group(group_.name) : &group_,
                                           .name = model::alloc_name(job_.id, group_.name, index),
                                           .stop_previous = {},
                                           .canary = canary,
                                           .older = version});
}

// Before the drain deadline, the allocation keeps running until a replacement can be placed.
void Repair::replace_migrating(const Allocation& alloc, Missing& missing) {
  const auto node = snapshot_.node(alloc.node_id);
  missing.only_on = alloc.desired_transition.migrate_to;
  const bool may_wait = !missing.only_on.empty() || (node->drain_strategy && !node->drain_strategy->is_over(now_));
  if (may_wait || (!missing.canary && migrates_by_handover(snapshot_, group_, alloc, now_)))
    missing.stop_previous = being_migrated;
  else
    out_.stops.push_back({&alloc, being_migrated});
  ++counts_.migrate;
}

// While the node may still return, the allocation is stopped only if a replacement can be placed.
void Repair::replace_lost(const Allocation& alloc, Missing& missing) {
  const bool may_come_back = snapshot_.node(alloc.node_id) != nullptr;
  if (may_come_back) {
    missing.stop_previous = lost_with_node;
    missing.stop_status = ClientStatus::lost;
  } else {
    out_.stops.push_back({&alloc, lost_with_node, ClientStatus::lost});
  }
  ++counts_.stop;
}

// If no replacement fits, the allocation stays unchanged and keeps its reschedule history.
void Repair::replace_failed(const Allocation& alloc, Missing& missing) {
  missing.rescheduled = true;
  if (!alloc.terminal())
    out_.stops.push_back({&alloc, being_migrated});
  else if (!alloc.server_terminal())
    missing.stop_previous = was_rescheduled;
}

void Repair::leave_in_place(const Claim& holder) {
  const Allocation& alloc = *holder.alloc;
  if (holder.standing == Standing::running) {
    if (away_since(alloc)) out_.returned.push_back(&alloc);
  } else if (holder.standing == Standing::away || holder.standing == Standing::cut_off) {
    const WallTime next = std::min(holder.lost_at, holder.replace_at.value_or(holder.lost_at));
    out_.later.push_back({&alloc, next, Later::Reason::silent});
  } else if (holder.standing == Standing::done) {
    stop(holder, node_tainted);  // is_work_done() asks for this reason
  } else if (holder.standing == Standing::failed) {
    const bool by_operator = !alloc.terminal() || alloc.server_terminal();
    if (by_operator) stop(holder, being_migrated);
    if (holder.replace_at)
      out_.later.push_back({&alloc, *holder.replace_at, by_operator ? Later::Reason::stopped : Later::Reason::failed});
  }
}

}  // namespace core::scheduler
