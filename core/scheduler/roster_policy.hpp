// What a roster does differently for each purpose. The roster itself never asks for its purpose.
#pragma once

#include "core/model/serving.hpp"
#include "core/scheduler/roster.hpp"

namespace core::scheduler {

struct RosterPolicy {
  using View = Roster::View;

  /// The `max_parallel` that applies to a disruption of the allocation.
  std::int64_t (*limit)(const View&, const model::Allocation&);
  /// Whether the job asks that checks with this result, pending or failing, pace nothing.
  bool (*overlooks)(const View&, const model::Allocation&, model::Serving);
  /// Whether an allocation that is up has been taken already.
  bool (*is_leaving)(const View&, const model::Allocation&);
  /// Sets `is_under_way`, and lowers the condition of an instance that has yet to prove itself.
  void (*assess)(const View&, Roster::Instance&);

  // Which allocations count.
  bool pairs_handovers = false;  // a replacement is `incoming` while its old allocation runs
  bool turn_is_outage = false;   // an allocation with a turn to restart is `failing`
  bool counts_canaries = false;  // an unpromoted canary is no extra

  // Which may be taken.
  bool keeps_count = false;    // the whole count goes on serving, and one that is leaving is no loss
  bool moves = false;          // the replacement needs another node, and may start first
  bool keeps_order = false;    // spreads and affinities do not reorder the candidates
  bool tries_version = false;  // an unhealthy allocation halts it, and a version that crashes spares the last instance
  bool tries_templates = false;  // an instance that has failed after its turn halts it
};

const RosterPolicy& policy_of(Roster::Purpose purpose);

}  // namespace core::scheduler
