// The job rules' rows of the table (simulator/rules/table.hpp).
#include "simulator/rules/jobs/list.hpp"

namespace simulator::promises {
namespace {

constexpr checkers::RuleRow job_rule(std::string_view name, MakePromise* make, std::string_view sentence) {
  return {name, sentence, checkers::Scope::jobs, nullptr, make};
}

constexpr checkers::RuleRow job_rows[] = {
    job_rule("PLACE", make_placement,
             "An allocation is placed only if its job needs it, on a ready, eligible node that meets its constraints "
             "and has capacity."),
    job_rule("PREEMPT", make_preemption,
             "An allocation is evicted only if preemption is enabled and a job whose priority is at least 10 higher "
             "needs its resources."),
    job_rule("UPDATE", make_updates,
             "Updates respect `max_parallel`, promotion, pause and failure, and reach every allocation."),
    job_rule("DEPLOYMENT", make_deployments,
             "Success, failure, promotion, rollback and cancellation happen exactly when due."),
    job_rule("ONCE", make_once, "A job version does not repeat completed batch work."),
    job_rule("RESULT", make_results,
             "Each finished run gets a result that agrees with its processes and outlasts garbage collection."),
    job_rule("RESCHEDULE", make_rescheduling,
             "A failed allocation is replaced exactly as often and as soon as its policy says."),
    job_rule("DRAIN", make_drains, "Drains let batch jobs finish, stop system jobs last, and complete."),
    job_rule("DISCONNECT", make_disconnects,
             "Allocations on an unresponsive node are not lost before `lost_after`, or replaced against `replace` or "
             "`stop_on_client_after`."),
    job_rule("STOP", make_stops, "Allocations stop only for a listed reason, and all that are no longer needed stop."),
    job_rule("INSTANCES", make_instances,
             "A group reaches the indexes 0 to `count - 1`, and never exceeds `count` plus canaries and stand-ins."),
    job_rule("SYSTEM", make_system_jobs,
             "Each feasible node with capacity runs one allocation per group, without placement loops."),
    job_rule("LAUNCHES", make_launches,
             "Each launch time or idempotency token creates one job, respecting `prohibit_overlap`."),
    job_rule("STATUS", make_statuses, "Statuses and summaries are correct."),
    job_rule("GARBAGE", make_garbage,
             "Objects are collected only when dead and, unless forced, old enough and not a group's last crash."),
    job_rule("LOCK", make_locks, "An abandoned lock is freed after its TTL and delay, never earlier."),
    job_rule("HANDOVER", make_handover, "Replacements wait for predecessors."),
    job_rule("OVERLAP", make_overlap,
             "With `start_before_stop`, the old allocation stops when its replacement is ready, and not before. Data "
             "with one writer is never shared."),
    job_rule("RESTART", make_restarts,
             "A task restarts after its delay, at most `attempts` times per interval, and not after it has completed."),
    job_rule("RESTART", make_restart_attempts,
             "Its reported attempts and delays follow the policy, also across agent restarts."),
    job_rule("LISTED", make_service_tags, "Nomad lists services with their tags, canary tags and ports."),
    job_rule("KILL", make_kills, "Tasks are killed only with cause, after `kill_timeout`."),
    job_rule("VERDICT", make_health,
             "Health respects `min_healthy_time`, and is decided correctly by `healthy_deadline`."),
    job_rule("LIFECYCLE", make_lifecycle, "Poststart and poststop tasks run."),
    job_rule("RANK", make_ranking, "The highest positive score wins, including affinities and failure penalties."),
    job_rule("SCORES", make_scores,
             "Enough nodes are compared, and their bin packing, anti-affinity and spread scores are correct."),
    job_rule("RESOURCES", make_resources, "Allocations get the requested resources, with free cores and ports."),
    job_rule("REASON", make_reasons, "Placements fail only without capacity, and report consistent numbers."),
    job_rule("EVENTS", make_task_events, "Task events, states and exit codes match the processes."),
    job_rule("ROLL", make_rolling_restarts,
             "A rolling restart respects `min_healthy_time`, and either finishes or reports its halt."),
    job_rule("REBALANCE", make_rebalances,
             "A rebalance moves no data, makes only the planned moves, ends, and leaves nothing for a second one."),
    job_rule("HELD", make_holds, "Held jobs are not launched or placed."),
    job_rule("EARLY", make_early_starts,
             "No job starts before its dependencies are met or before its turn in a queue."),
    job_rule("LIMIT", make_limits, "Children start oldest first, and within `max_concurrent`."),
    job_rule("ADMITTED", make_admissions,
             "A waiting job starts when it can, also behind one that fits no node. It fails only for a dependency that "
             "timed out or cannot be met, and is skipped only if it is not needed."),
    job_rule("ORDER", make_run_order,
             "A process starts only after the hosts have seen the runs that its job depends on, with matching metadata "
             "or launch time."),
    job_rule("SLOTS", make_slots, "At most `max_concurrent` children have processes at once."),
    job_rule(
        "ACCEPTED", make_submissions,
        "A waiting update is a listed version, and is not lost to scaling or an outdated `-check-index`. A version "
        "that has run comes back without a wait."),
    job_rule("INTERRUPTED", make_interruptions, "Host shutdowns neither complete nor fail tasks."),
    job_rule("CORES", make_cores, "A task with `cores` runs only on those cores."),
    job_rule("CLAIMS", make_csi_claims,
             "CSI volumes are used only where their plugin is, within their access mode, and are released afterwards."),
    job_rule(
        "STICKY", make_sticky_volumes,
        "An instance returns to its sticky host volume, and never gets an empty one or another's without a warning."),
    job_rule("SCALEIN", make_scale_in, "Before promotion, a lower count stops only instances whose room is needed."),
    job_rule("VICTIMS", make_victims,
             "Preemption spares a service that cannot lose an allocation if another victim would do."),
    job_rule("NEWNODE", make_new_nodes, "System jobs are scheduled on a new node before other jobs."),
    job_rule("AVAILABLE", make_availability,
             "No drain, rebalance, update, promotion, rolling restart or lower count leaves fewer serving instances "
             "than the job allows."),
    job_rule("REGION", make_regions, "A job is stored and placed only in its own region."),
    job_rule("ARRIVAL", make_arrivals,
             "An imported allocation is neither lost nor replaced, and its node gets no new ones, until its machine "
             "has moved or is given up."),
    job_rule("DEVICES", make_devices,
             "A task gets as many devices as it asks for. They are healthy, meet its constraints, and belong to no "
             "other task."),
    job_rule("DERIVED", make_derived, "Indexes, totals, packed rows and snapshots equal what the rows give again."),
    job_rule("ROWS", make_row_laws,
             "A write stamps its rows, wakes their queries, and changes no field that is not its own."),
    job_rule("PAST", make_true_history, "The history has exactly the changes that happened, within its limits."),
    job_rule("RECORDS", make_records, "Old versions, events, totals and attempts are true, and never rewritten."),
    job_rule("ASKED", make_as_asked, "A stored job, scale, dispatch or drain is what was requested."),
    job_rule("TIMERS", make_timers,
             "Progress deadlines, launches and delayed evaluations are neither early nor missed."),
    job_rule("HOSTNAME", make_host_names,
             "A host name stays with its namespace, and its route follows that namespace's serving instances."),
    job_rule("KEPT", make_kept, "What an operator has set stays set until an operator changes it."),
};

}  // namespace
}  // namespace simulator::promises

namespace simulator::checkers {

std::span<const RuleRow> job_rules() { return promises::job_rows; }

}  // namespace simulator::checkers
