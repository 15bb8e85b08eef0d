// DIAGNOSIS: judges the answers of /v1/jobs/health and /v1/overview.
//
// - No service or system job is `healthy` while the servers must know that too few of its instances serve.
// - A job with a known defect has exactly one root cause, which names that defect. A job without a defect has none.
// - Jobs with the same defect share a root cause, and so does a node that is down with the jobs that it took along.
// - Every job that runs is listed, itself or through its parent, and a failed dispatch is not forgotten.
// - With `telemetry.problem_interval`, the overview names each server that stays dead and each disk that stays full,
// and
//   the leader has announced them. SILENCE (rules/silence) judges what else it must name.
//
// The workload (drive/generated/broken_jobs.hpp) writes what it has injected into each job's metadata:
//
//     sim_role    broken, update (a broken version that is reverted), sound, pinned (to one node), or dispatches
//     sim_defect  the defect in words
//     sim_kinds   the kinds that the problem may have
//     sim_fields  a JSON object with fields that the problem must have
//     sim_within  the seconds from a placement until the problem must be shown
//     sim_shared  set if all jobs with this defect have one root cause
#pragma once

#include <memory>

#include "simulator/rules/rule.hpp"
#include "simulator/rules/tasks/known_serving.hpp"

namespace simulator::checkers {

/// `committed` is the region's newest state, which its owner keeps current.
std::unique_ptr<Rule> make_diagnosis(const Cluster& cluster, const KnownServing& known,
                                     const core::state::State& committed);

}  // namespace simulator::checkers
