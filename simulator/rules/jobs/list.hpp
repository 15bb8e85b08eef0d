// Declares the factories of the job rules. Each rule has its own file, and a row in list.cpp.
#pragma once

#include <memory>

#include "simulator/rules/jobs/promise.hpp"
#include "simulator/rules/table.hpp"

namespace simulator::promises {

MakePromise make_placement, make_preemption, make_instances, make_stops, make_updates, make_deployments,
    make_rescheduling, make_rolling_restarts, make_rebalances, make_drains, make_disconnects, make_once, make_results,
    make_system_jobs, make_launches, make_statuses, make_garbage, make_locks, make_handover, make_overlap,
    make_restarts, make_kills, make_health, make_lifecycle, make_ranking, make_scores, make_resources, make_reasons,
    make_task_events, make_holds, make_early_starts, make_limits, make_admissions, make_interruptions, make_cores,
    make_csi_claims, make_sticky_volumes, make_scale_in, make_victims, make_new_nodes, make_availability, make_regions,
    make_arrivals, make_devices, make_derived, make_kept, make_run_order, make_slots, make_submissions, make_host_names,
    make_true_history, make_row_laws, make_records, make_as_asked, make_timers, make_restart_attempts,
    make_service_tags;

}  // namespace simulator::promises
