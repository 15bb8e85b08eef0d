#include "core/api/overview/line_problems.hpp"

#include <algorithm>

#include <fmt/format.h>

#include "core/api/overview/run_problems.hpp"
#include "core/describe/text.hpp"
#include "core/server/leader/gates/dependencies.hpp"
#include "core/server/leader/gates/gate_status.hpp"
#include "core/state/gates.hpp"
#include "core/state/holds.hpp"
#include "core/state/runs.hpp"

namespace core::api {
namespace {

using model::GateStage;

/// A wait that makes no progress for this long is taken to hang.
constexpr Duration max_standstill = 1h;
/// A wait with a timeout is no problem for this long, even if the other job has not been submitted.
constexpr Duration time_to_submit = 45s;

WallTime last_placement(const Call& call, const model::Job& job) {
  WallTime latest;
  call.state().allocs_of_job(job.namespace_, job.id, [&](const state::Ref<model::Allocation>& alloc) {
    latest = std::max(latest, WallTime{alloc->create_time});
    return spend_on_row(call.budget);
  });
  return latest;
}

Problem failed_wait(const Call& call, const model::Job& job, const model::JobGate& gate) {
  Problem out = job_problem(job, "dependency-failed",
                            server::gate_status(call.state(), gate, call.now.wall).description +
                                (job.parent_id.empty() ? ". Submit the job again to retry." : "."),
                            gate.stage_since.unix_ns);
  out.is_critical = gate.blocks();
  return out;
}

// The other job's file may be the next to arrive, so this begins as a warning.
std::optional<Problem> wait_for_absent_job(const Call& call, const model::Job& job, const model::JobGate& gate) {
  const model::Job& waiting = gate.update != nullptr ? *gate.update : job;
  const auto deadline = server::dependency_deadline(gate, waiting);
  if (deadline && call.now.wall < gate.since + time_to_submit) return std::nullopt;
  for (const model::JobDependency& one : server::dependencies_of(waiting)) {
    if (!spend_on_row(call.budget)) break;
    const auto found = server::dependency_state(call.state(), {waiting, one}, call.view.job_limits().time_zones.get());
    if (!found.is_absent) continue;
    Problem out =
        job_problem(job, "dependency-missing",
                    fmt::format("The {} waits {}for job \"{}\", which {}.", gate.update != nullptr ? "update" : "job",
                                deadline ? "" : "without a timeout ", one.name, found.description),
                    gate.since.unix_ns);
    out.is_critical = gate.blocks() && gate.since + max_standstill <= call.now.wall;
    return out;
  }
  return std::nullopt;
}

// A child that has returned its slot has no blocked evaluation that could explain it.
std::optional<Problem> passed_over(ClusterFacts& cluster, const model::Job& job, const model::JobGate& gate) {
  if (gate.create_index <= job.job_modify_index) return std::nullopt;  // this is its first wait
  const auto misfit = cluster.misfit_of(job, scheduler::Outlook::any_empty_node);
  if (!misfit) return std::nullopt;
  const model::TaskGroup& group = *misfit->group;
  Problem out = job_problem(job, "unplaced",
                            fmt::format("Group \"{}\" fits no node, so other children get its slot: {}.", group.name,
                                        placement_cause(job, group, misfit->metric)),
                            job.submit_time);
  out.group = group.name;
  out.facts = placement_facts(job, group, misfit->metric, cluster);
  out.root_key = out.facts.shared_key.empty() ? out.root_key + '\n' + group.name : out.facts.shared_key;
  return out;
}

}  // namespace

std::optional<Problem> gate_problem(const Call& call, ClusterFacts& cluster, const model::Job& job,
                                    const model::JobGate& gate) {
  if (gate.stage == GateStage::dependency) return wait_for_absent_job(call, job, gate);
  if (gate.stage == GateStage::limit) return passed_over(cluster, job, gate);
  if (gate.stage == GateStage::failed && !gate.skipped) return failed_wait(call, job, gate);
  return std::nullopt;
}

std::optional<Problem> unless_line_moves(const Call& call, ClusterFacts& cluster, const model::Job& job,
                                         Problem unplaced) {
  const auto gate = state::gate_of(call.state(), job);
  const bool leads_queue = gate != nullptr && gate->stage == GateStage::placing;
  const CauseFacts& facts = unplaced.facts;
  const bool lacks_room = facts.reason == "resources" || facts.reason == "port" || facts.dimension == "devices";
  if (!lacks_room || (!leads_queue && !server::has_limit(call.state(), job)) ||
      cluster.misfit_of(job, scheduler::Outlook::after_batch_work) || cluster.has_tried_too_many_nodes())
    return unplaced;
  const WallTime since = std::max(WallTime{unplaced.time}, last_placement(call, job));
  if (call.now.wall < since + max_standstill) return std::nullopt;
  unplaced.is_critical = false;
  unplaced.cause += fmt::format(" It has waited for other batch work since {}.", describe::wall_time_text(since));
  return unplaced;
}

void ChildLine::add(const model::Job& child) {
  if (newest_ == nullptr || child.create_index > newest_->create_index) newest_ = &child;
  if (state::max_concurrent_of(parent_) == 0) return;
  const auto gate = state::gate_of(call_.state(), child);
  if (gate != nullptr && gate->stage == GateStage::limit && !state::is_held(call_.state(), child))
    first_wait_ = waiting_++ == 0 ? gate->stage_since : std::min(first_wait_, gate->stage_since);
  if (gate != nullptr && gate->blocks()) return;
  if (front_ == nullptr || child.create_index < front_->create_index) front_ = &child;
  // One that has no allocation is about to start, or has a problem of its own.
  const WallTime placed = last_placement(call_, child);
  last_start_ = std::max(last_start_, placed);
  will_move_ = will_move_ || !placed.is_set() || has_time_limit(child);
}

std::optional<Problem> ChildLine::problem() const {
  auto out = skipped_launches();
  return out ? out : standstill();
}

std::optional<Problem> ChildLine::skipped_launches() const {
  if (newest_ == nullptr || !parent_.is_periodic() || !server::has_full_line(call_.state(), parent_))
    return std::nullopt;
  const auto due = launch_due_after(call_, parent_, *newest_);
  if (!due) return std::nullopt;
  const std::string behind = front_ != nullptr ? fmt::format(" behind the run \"{}\"", front_->id) : "";
  return job_problem(front_ != nullptr ? *front_ : parent_,
                     front_ != nullptr ? model::ProblemKind("run-overdue") : model::ProblemKind("run-overdue/no-run"),
                     fmt::format("Too many launches wait{}, so every launch from {} on has been skipped.", behind,
                                 describe::wall_time_text(*due)),
                     due->unix_ns);
}

std::optional<Problem> ChildLine::standstill() const {
  if (waiting_ == 0 || front_ == nullptr || will_move_) return std::nullopt;
  Duration allowed = max_standstill;
  if (const auto history = state::run_history(call_.state(), parent_); history != nullptr && history->last_success)
    allowed = std::max(allowed,
                       2 * (WallTime{history->last_success->end_time} - WallTime{history->last_success->launch_time}));
  const WallTime since = std::max(first_wait_, last_start_);
  if (call_.now.wall < since + allowed) return std::nullopt;
  return job_problem(*front_, "line-stalled",
                     fmt::format("The run \"{}\" has not ended, and no child has got a slot since {} ({} waiting).",
                                 front_->id, describe::wall_time_text(since), waiting_),
                     since.unix_ns);
}

}  // namespace core::api
