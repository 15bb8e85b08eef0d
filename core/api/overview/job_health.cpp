#include "core/api/overview/job_health.hpp"

#include <fmt/format.h>
#include <algorithm>
#include <array>
#include <map>
#include <utility>

#include "core/api/overview/alloc_problems.hpp"
#include "core/api/overview/client_findings.hpp"
#include "core/api/overview/deployment_problems.hpp"
#include "core/api/overview/ingress_problems.hpp"
#include "core/api/overview/line_problems.hpp"
#include "core/api/overview/run_problems.hpp"
#include "core/api/overview/stalls.hpp"
#include "core/api/overview/tested_causes.hpp"
#include "core/api/overview/unplaced.hpp"
#include "core/api/overview/waits.hpp"
#include "core/model/one_off.hpp"
#include "core/scheduler/roster.hpp"
#include "core/state/arrivals.hpp"
#include "core/state/gates.hpp"
#include "core/state/holds.hpp"
#include "core/state/runs.hpp"
#include "core/state/shortlists.hpp"

namespace core::api {
namespace {

bool has_children(const model::Job& job) { return job.is_periodic() || job.is_parameterized(); }

// An allocation whose main tasks have finished does not serve either, but it is not starting.
bool is_starting(const model::Allocation& alloc, model::Serving serving) {
  if (serving != model::Serving::tasks_not_running) return serving != model::Serving::serving;
  return alloc.client_status != model::ClientStatus::running || alloc.tasks_stopping ||
         std::ranges::any_of(alloc.task_states,
                             [](const auto& task) { return task.second.state == model::TaskRunState::pending; });
}

bool is_unstable(const Problem& problem) { return problem.is("restarts") && problem.facts.failures > 1; }
bool is_revert(const Problem& problem) { return problem.is("reverted"); }

/// `word_only` may leave out warnings that do not change JobHealth::health.
enum class HealthDetail { all, word_only };

class Diagnosis {
 public:
  Diagnosis(const Call& call, const model::Job& job, ClusterFacts& cluster)
      : call_(call), job_(job), cluster_(cluster), deployment_(own_deployment()), judge_(call, cluster, deployment_) {}

  JobHealth run(HealthDetail detail) && {
    if (!count_from_totals(detail)) count_allocs();
    find_unplaced();
    find_failed_evaluation();
    if (deployment_ != nullptr)
      if (auto problem = deployment_state_problem(job_, *deployment_)) out_.problems.push_back(std::move(*problem));
    if (auto problem = revert_problem(call_, job_)) out_.problems.push_back(std::move(*problem));
    for (Problem& problem : out_.problems) test_task_cause(call_, problem);
    for (Problem& problem : out_.problems) add_findings(call_, problem);
    find_unregistered();
    link_consequences();
    for (Problem& problem : out_.problems)
      if (problem.is("crash-loop") && job_.runs_to_completion() && job_.status == model::JobStatus::dead)
        problem.title = model::ProblemKind("crash-loop/ended")->title;
    for (const model::TaskGroup& group : job_.task_groups) out_.desired += group.count.value_or(0);
    if (job_.is_per_node()) out_.desired = out_.running + out_.starting + out_.failing + out_.complete + out_.unplaced;
    find_ended_service();
    if (detail == HealthDetail::all) find_stall();
    out_.health = verdict();
    out_.label = label();
    if (out_.label == "failed" && !job_.parent_id.empty())
      for (Problem& problem : out_.problems)
        if (problem.facts.advice.empty())
          problem.facts.advice = fmt::format(model::problem_kinds::retry_advice, job_.id);
    return std::move(out_);
  }

 private:
  struct GroupCounts {
    std::int64_t counted = 0;
    std::int64_t serving = 0;
    std::uint64_t newest_index = 0;
    std::int64_t awaiting_replacement = 0;    // counted as failing, and perhaps as queued too
    const model::Allocation* lost = nullptr;  // not replaced, and its node is still away
  };

  bool has(model::ProblemKind kind) const {
    return std::ranges::count(out_.problems, kind->name(), &Problem::kind) > 0;
  }

  const model::Deployment* own_deployment() const {
    const auto latest = call_.state().latest_deployment(job_.namespace_, job_.id);
    return latest != nullptr && latest->job_create_index == job_.create_index ? latest.get() : nullptr;
  }

  // Counts without reading an allocation if none can have a problem. Returns false if one may, or if there are so few
  // that reading them costs less than looking at the nodes.
  bool count_from_totals(HealthDetail detail) {
    constexpr std::int64_t min_allocs = 16;
    const std::string prefix = state::pair_key(state::job_key(job_.namespace_, job_.id), "");
    std::map<std::string_view, GroupCounts> groups;
    std::int64_t steady = 0;
    std::int64_t starting = 0;
    for (auto it = call_.state().shortlists().group_totals().lower_bound(prefix);
         !it.at_end() && it->key.starts_with(prefix); ++it) {
      // The worst that an unreported allocation can have is the warning of a slow start.
      if (it->value.others != (detail == HealthDetail::word_only ? it->value.unreported : 0) ||
          !spend_on_row(call_.budget))
        return false;
      const std::string_view rest = std::string_view(it->key).substr(prefix.size());
      if (state::sorted_number(rest) != job_.create_index) continue;
      groups[rest.substr(sizeof job_.create_index)] = {.counted = it->value.steady + it->value.others,
                                                       .serving = it->value.steady};
      steady += it->value.steady;
      starting += it->value.others;
    }
    if (detail == HealthDetail::all ? steady < min_allocs : steady + starting == 0) return false;
    // To explain a shortage, find_unplaced() needs the index of the newest allocation.
    const auto summary = call_.state().job_summary(job_.namespace_, job_.id);
    const auto has_queued = [](const auto& group) { return group.second.queued > 0; };
    if ((summary != nullptr && std::ranges::any_of(summary->summary, has_queued)) ||
        (deployment_ != nullptr && deployment_->status == model::DeploymentStatus::failed) ||
        cluster_.jobs_on_unsettled_nodes().contains({job_.namespace_, job_.id}) ||
        (job_.runs_to_completion() && may_be_cut_off(call_, job_)))
      return false;
    groups_ = std::move(groups);
    out_.running = out_.serving = steady;
    out_.starting = starting;
    return true;
  }

  void count_allocs() {
    has_read_allocs_ = true;
    const scheduler::AllocList current = read_current_allocs(call_, job_);
    for (const model::Allocation* alloc : current) {
      if (auto problem = cut_off_problem(job_, *alloc)) {
        ++out_.failing;
        add_problem(out_.problems, std::move(*problem));
      } else if (!alloc->server_terminal()) {
        count(*alloc);
      } else if (alloc->client_status == model::ClientStatus::lost) {
        note_lost(*alloc);
      }
    }
    if (call_.state().shortlists().draining_nodes().empty()) return;
    is_drained_ = job_.is_service() && std::ranges::any_of(current, [&](const model::Allocation* alloc) {
                    const auto node = call_.state().node(alloc->node_id);
                    return !alloc->client_terminal() && node != nullptr && node->drain_strategy;
                  });
    for (const GroupWait& wait : waits_of(call_.state(), job_, current)) {
      if (!wait.blocks_drain) continue;
      out_.problems.push_back(job_problem(job_, "drain-blocked",
                                          fmt::format("Group \"{}\": {}", wait.alloc->task_group, wait.text),
                                          call_.state().node(wait.alloc->node_id)->drain_strategy->started_at.unix_ns));
    }
  }

  // Garbage collection removes the allocations that have told why.
  void find_ended_service() {
    if (!job_.is_service() || job_.status != model::JobStatus::dead || out_.desired == 0 ||
        std::ranges::any_of(out_.problems, &Problem::is_critical) || state::is_held(call_.state(), job_))
      return;
    out_.problems.push_back(job_problem(job_, "service-ended",
                                        "The job is not stopped, but its allocations have ended and are not replaced.",
                                        job_.submit_time));
  }

  void find_stall() {
    const auto is_past = [](const Problem& one) { return one.is("restarts") || one.is("reverted"); };
    if (job_.status == model::JobStatus::dead || waits_in_line_ || !std::ranges::all_of(out_.problems, is_past)) return;
    const Unfinished left{is_short_of_instances(),
                          deployment_ != nullptr && deployment_->active() ? deployment_ : nullptr, is_drained_,
                          has_read_allocs_ ? state::awaited_alloc_of(call_.state(), job_) : nullptr};
    if (auto problem = stall_problem(call_, job_, left)) out_.problems.push_back(std::move(*problem));
  }

  void find_failed_evaluation() {
    for (auto it = call_.state().shortlists().retry_evals().begin(); !it.at_end() && call_.budget.spend(1); ++it) {
      const model::Evaluation& retry = *it->value;
      const auto failed = retry.job_id == job_.id && retry.namespace_ == job_.namespace_
                              ? call_.state().eval(retry.previous_eval)
                              : nullptr;
      if (failed != nullptr)
        return out_.problems.push_back(job_problem(
            job_, "scheduling-failed",
            fmt::format("Evaluation {:.8} failed, and will be repeated: {}.", failed->id, failed->status_description),
            retry.create_time));
    }
  }

  void find_unregistered() {
    if (out_.running == 0) return;
    for (const model::TaskGroup& group : job_.task_groups)
      if (auto problem = unregistered_service(cluster_, job_, group))
        return out_.problems.push_back(std::move(*problem));
  }

  void note_lost(const model::Allocation& alloc) {
    if (cluster_.outage_of(alloc.node_id) == nullptr) return;
    const model::Allocation*& lost = groups_[alloc.task_group].lost;
    if (lost == nullptr || alloc.modify_index > lost->modify_index) lost = &alloc;
  }

  void count(const model::Allocation& alloc) {
    const model::Serving serving = model::serving_of(alloc, call_.state().node(alloc.node_id).get());
    GroupCounts& group = groups_[alloc.task_group];
    ++group.counted;
    group.newest_index = std::max(group.newest_index, alloc.create_index);
    if (serving == model::Serving::serving) {
      ++out_.serving;
      ++group.serving;
    }
    if (alloc.client_status == model::ClientStatus::complete) {
      auto timeout = timeout_problem(alloc);
      ++(timeout ? out_.failing : out_.complete);
      if (timeout) add_problem(out_.problems, std::move(*timeout));
    } else if (auto failure = judge_.failure(alloc, serving)) {
      ++out_.failing;
      const bool is_away = failure->is("node-unreachable");
      if (is_away) note_lost(alloc);
      if (is_away || alloc.client_terminal()) ++group.awaiting_replacement;
      add_problem(out_.problems, std::move(*failure));
    } else {
      ++(is_starting(alloc, serving) ? out_.starting : out_.running);
      if (auto warning = judge_.warning(alloc, serving)) add_problem(out_.problems, std::move(*warning));
    }
  }

  void find_unplaced() {
    const auto summary = call_.state().job_summary(job_.namespace_, job_.id);
    if (summary == nullptr) return;
    // A system job has no queued allocations for nodes that its constraints exclude, so a job that matches no node
    // needs a separate check.
    const bool runs_nowhere = job_.is_per_node() && out_.running + out_.starting + out_.failing + out_.complete == 0;
    // A failed deployment ends the attempts to place its allocations, so they are no longer queued.
    const bool has_given_up = deployment_ != nullptr && deployment_->job_version == job_.version &&
                              deployment_->status == model::DeploymentStatus::failed && !job_.is_per_node();
    for (const model::TaskGroup& group : job_.task_groups) {
      const auto counts = summary->summary.find(group.name);
      const std::int64_t queued = counts == summary->summary.end() ? 0 : counts->second.queued;
      if (queued <= 0 && !runs_nowhere && !has_given_up) continue;
      const GroupCounts& own = groups_[group.name];
      std::int64_t unplaced = std::max<std::int64_t>(0, queued - (job_.is_per_node() ? 0 : own.awaiting_replacement));
      if (has_given_up) unplaced = std::max(unplaced, group.count.value_or(0) - own.counted);
      // Only replacements are missing, and none is tried any more: the reasons of the last attempt may no longer hold.
      if (has_given_up && queued <= 0 && unplaced == 0 && own.awaiting_replacement > 0) continue;
      out_.unplaced += unplaced;
      const Shortage shortage{queued, unplaced, runs_nowhere, own.newest_index, own.lost};
      if (auto problem = unplaced_problem(call_, cluster_, job_, group, shortage)) {
        if (auto kept = unless_line_moves(call_, cluster_, job_, std::move(*problem)))
          out_.problems.push_back(std::move(*kept));
        else
          waits_in_line_ = true;
      } else if (own.lost != nullptr && (runs_nowhere || unplaced > queued)) {
        out_.problems.push_back(judge_.unreachable(*own.lost));
        out_.problems.back().own_count = unplaced;
      }
    }
  }

  // An unhealthy allocation follows from another failure in its group, and a failed deployment from any failure.
  void link_consequences() {
    const auto depth = [](const Problem& one) {
      if (one.is("deployment-failed")) return 2;
      return one.is("unhealthy") ? 1 : one.is_critical ? 0 : 3;
    };
    std::vector<Problem>& problems = out_.problems;
    // A slow start is more than a warning once the deployment has given up on it.
    if (has("deployment-failed"))
      for (Problem& one : problems)
        if (one.is("prestart-waiting") || one.is("slow-start")) one.is_critical = true;
    std::ranges::stable_sort(problems, {}, depth);
    for (auto one = problems.begin(); one != problems.end() && depth(*one) < 3; ++one) {
      if (depth(*one) == 0) continue;
      const auto cause = std::find_if(problems.begin(), one, [&](const Problem& other) {
        return one->group.empty() || (other.group == one->group && !other.task.empty());
      });
      if (cause != one) one->root_key = cause->root_key;
    }
  }

  bool is_short_of_instances() const {
    if (job_.runs_to_completion()) return out_.running + out_.complete < out_.desired;
    if (out_.serving < out_.desired) return true;
    // Extra instances in one group do not make up for another group. A system job needs at least one.
    return std::ranges::any_of(job_.task_groups, [&](const model::TaskGroup& group) {
      if (job_.is_per_node()) return out_.serving == 0 && group.count.value_or(0) > 0;
      const auto found = groups_.find(group.name);
      return (found != groups_.end() ? found->second.serving : 0) < group.count.value_or(0);
    });
  }

  std::string_view verdict() const {
    if (std::ranges::any_of(out_.problems, &Problem::is_critical)) return out_.running == 0 ? "failing" : "degraded";
    if (out_.failing > 0 || std::ranges::any_of(out_.problems, is_unstable) ||
        std::ranges::any_of(out_.problems, is_revert))
      return "degraded";
    if (deployment_ != nullptr && deployment_->active()) return "deploying";
    if (has("service-unregistered")) return "degraded";
    if (job_.status == model::JobStatus::dead) return job_.is_service() ? "stopped" : "complete";
    return is_short_of_instances() ? "starting" : "healthy";
  }

  std::string_view label() const {
    if (out_.health == "failing" && job_.status == model::JobStatus::dead) return "failed";
    if (out_.health != "degraded" || out_.failing > 0 || std::ranges::any_of(out_.problems, &Problem::is_critical))
      return out_.health;
    if (std::ranges::any_of(out_.problems, is_revert)) return "reverted";
    return std::ranges::any_of(out_.problems, is_unstable) ? "unstable" : out_.health;
  }

  const Call& call_;
  const model::Job& job_;
  ClusterFacts& cluster_;
  const model::Deployment* deployment_;
  AllocJudge judge_;
  std::map<std::string_view, GroupCounts> groups_;
  bool has_read_allocs_ = false;  // otherwise none is on an awaited node
  bool is_drained_ = false;
  bool waits_in_line_ = false;
  JobHealth out_;
};

bool may_have_failed(const Call& call, const model::Job& job) {
  if (has_time_limit(job) || may_be_cut_off(call, job)) return true;
  const auto summary = call.state().job_summary(job.namespace_, job.id);
  if (state::gate_of(call.state(), job) != nullptr) return true;
  return summary != nullptr && std::ranges::any_of(summary->summary, [](const auto& group) {
           return group.second.failed + group.second.lost > 0;
         });
}

// Garbage collection spares the last failed dispatch, which must not stay a problem for ever.
bool is_old_dispatch(const Call& call, const model::Job& child) {
  constexpr Duration shown_for = 24h;
  if (call.now.wall < WallTime{child.submit_time} + shown_for) return false;
  const auto run = state::finished_run(call.state(), child);
  return run && WallTime{run->end_time} + shown_for <= call.now.wall;
}

void take_deleted_run(const model::Job& parent, const model::JobRun& run, JobHealth& out) {
  const char* const other = run.result == model::RunResult::succeeded ? "complete"
                            : run.result == model::RunResult::skipped ? "skipped"
                                                                      : "stopped";
  out.last_run = {run.job_id, run.is_failure() ? "failed" : other, run.launch_time};
  if (!run.is_failure() || parent.is_parameterized()) return;
  out.problems.push_back(failed_run_problem(parent, run));
  ++out.failed_runs;
}

// Returns the health of a periodic or parameterized job, based on its children. A periodic job repeats the same work,
// so a success clears an earlier failure. Dispatches are separate work, so each failure counts until its child is
// stopped or collected.
JobHealth parent_health(const Call& call, const model::Job& parent, ClusterFacts& cluster) {
  JobHealth out;
  const auto add_child = [&](const model::Job& child) {
    JobHealth its = job_health(call, child, cluster);
    if (parent.is_parameterized() && is_old_dispatch(call, child)) return its.label;
    for (Problem& problem : its.problems) {
      problem.runs = std::max<std::int64_t>(problem.runs, 1);
      call.budget.spend(out.problems.size());
      add_problem(out.problems, std::move(problem));
    }
    out.running += its.running;
    out.serving += its.serving;
    out.starting += its.starting;
    out.failing += its.failing;
    out.unplaced += its.unplaced;
    out.failed_runs += its.label == "failed" ? 1 : its.failed_runs;
    return its.label;
  };
  struct Child {
    const model::Job* job = nullptr;
    state::Ref<model::Job> owner{};
  } last;
  ChildLine line(call, parent);
  const auto look_at = [&](const model::Job& child, state::Ref<model::Job> owner) {
    if (child.parent_id != parent.id || model::is_one_off(child)) return spend_on_row(call.budget);
    if (child.status != model::JobStatus::dead) {
      add_child(child);
      line.add(child);
      if (auto problem = overdue_run(call, parent, child)) add_problem(out.problems, std::move(*problem));
      return spend_on_row(call.budget);
    }
    Child other{&child, std::move(owner)};
    if (last.job == nullptr || child.create_index > last.job->create_index) std::swap(last, other);
    if (other.job != nullptr && parent.is_parameterized() && may_have_failed(call, *other.job)) add_child(*other.job);
    return spend_on_row(call.budget);
  };
  call.state().scan_jobs(parent.namespace_, parent.id + "/", look_at);
  if (auto problem = line.problem()) add_problem(out.problems, std::move(*problem));
  const model::JobRun* const recorded = last_recorded_run(call, parent);
  const bool is_deleted = recorded != nullptr &&
                          (last.job == nullptr || recorded->launch_index > last.job->create_index) &&
                          call.state().job(parent.namespace_, recorded->job_id) == nullptr;
  if (last.job != nullptr && (!is_deleted || parent.is_parameterized()))
    out.last_run = {last.job->id, add_child(*last.job), last.job->submit_time};
  if (is_deleted) take_deleted_run(parent, *recorded, out);
  out.desired = out.running + out.starting + out.failing + out.unplaced;
  out.label = out.health = out.problems.empty() ? "scheduled" : "degraded";
  if (parent.is_parameterized() && out.problems.empty()) out.label = out.desired > 0 ? "running" : "ready";
  if (parent.is_periodic() && !parent.periodic->enabled && out.problems.empty()) out.label = "disabled";
  return out;
}

void take_gate(const Call& call, ClusterFacts& cluster, const model::Job& job, const model::JobGate& gate,
               JobHealth& out) {
  auto problem = gate_problem(call, cluster, job, gate);
  // The failures of an earlier run say nothing about the one that waits.
  if (gate.blocks() && gate.skipped)
    out = {.health = job.runs_to_completion() ? "complete" : "stopped", .label = "skipped"};
  else if (gate.blocks())
    out = {.health = problem && problem->is_critical ? "failing" : "starting",
           .label = gate.waits() ? "waiting" : "failed"};
  if (problem) out.problems.push_back(std::move(*problem));
}

JobHealth judge_job(const Call& call, const model::Job& job, ClusterFacts& cluster, HealthDetail detail) {
  if (job.stop) return {.health = "stopped", .label = "stopped"};
  JobHealth out = has_children(job) ? parent_health(call, job, cluster) : Diagnosis(call, job, cluster).run(detail);
  if (const auto gate = state::gate_of(call.state(), job)) take_gate(call, cluster, job, *gate, out);
  add_ingress_problems(call, job, out);
  if (!state::is_held(call.state(), job)) return out;
  out.label = out.health = "held";
  out.problems.push_back(
      job_problem(job, "held", "No allocations or child jobs start until the job is released.", job.submit_time));
  return out;
}

}  // namespace

JobHealth job_health(const Call& call, const model::Job& job) {
  ClusterFacts cluster(call);
  return job_health(call, job, cluster);
}

JobHealth job_health(const Call& call, const model::Job& job, ClusterFacts& cluster) {
  return judge_job(call, job, cluster, HealthDetail::all);
}

std::string_view health_word(const Call& call, const model::Job& job, ClusterFacts& cluster) {
  return has_completed_cleanly(call, job) ? "complete" : judge_job(call, job, cluster, HealthDetail::word_only).health;
}

bool has_completed_cleanly(const Call& call, const model::Job& job) {
  if (job.status != model::JobStatus::dead || !job.is_batch() || job.stop || has_children(job) || has_time_limit(job))
    return false;
  const auto summary = call.state().job_summary(job.namespace_, job.id);
  const auto is_clean = [](const auto& group) {
    const model::TaskGroupSummary& count = group.second;
    return (count.queued | count.failed | count.running | count.starting | count.lost | count.unknown) == 0;
  };
  return state::gate_of(call.state(), job) == nullptr && summary != nullptr && !summary->held &&
         std::ranges::all_of(summary->summary, is_clean) &&
         call.state().latest_deployment(job.namespace_, job.id) == nullptr && !may_be_cut_off(call, job);
}

int urgency_rank(const JobHealth& health) {
  // The empty word stands for any other job that has a warning.
  constexpr std::array<std::string_view, 9> order{"failing", "degraded",  "",         "deploying", "starting",
                                                  "healthy", "scheduled", "complete", "stopped"};
  const bool only_warns = !health.problems.empty() && health.health != "failing" && health.health != "degraded";
  return static_cast<int>(std::ranges::find(order, only_warns ? "" : health.health) - order.begin());
}

bool is_listed_itself(const Call& call, const model::Job& job) {
  if (job.parent_id.empty()) return true;
  if (model::is_one_off(job)) return false;
  const auto parent = call.state().job(job.namespace_, job.parent_id);
  return parent == nullptr || !has_children(*parent) || (parent->stop && job.status != model::JobStatus::dead);
}

}  // namespace core::api
