#include "core/api/overview/job_health.hpp"

#include <algorithm>
#include <map>
#include <utility>

#include <fmt/format.h>

#include "core/api/overview/causes.hpp"
#include "core/describe/text.hpp"
#include "core/model/serving.hpp"
#include "core/state/holds.hpp"

namespace core::api {
namespace {

/// How long after its `min_healthy_time` an allocation may take to be reported healthy.
constexpr Duration health_report_grace = 5s;
/// How long a task may take to pass its checks, beyond their interval, before that is a problem.
constexpr Duration first_pass_grace = 1min;

void add_problem(std::vector<Problem>& problems, Problem problem) {
  const auto same = std::ranges::find_if(
      problems, [&](const Problem& other) { return other.kind == problem.kind && other.group == problem.group; });
  if (same == problems.end()) return problems.push_back(std::move(problem));
  problem.count += same->count;
  if (problem.time > same->time)
    *same = std::move(problem);
  else
    same->count = problem.count;
}

Problem alloc_problem(const model::Allocation& alloc, TaskCause cause) {
  return {.kind = cause.kind,
          .title = cause.title,
          .cause = std::move(cause.text),
          .time = cause.time,
          .namespace_ = alloc.namespace_,
          .job_id = alloc.job_id,
          .group = alloc.task_group,
          .task = std::move(cause.task),
          .alloc_id = alloc.id,
          .node_id = alloc.node_id,
          .node_name = alloc.node_name};
}

WallTime last_start(const model::Allocation& alloc) {
  WallTime last;
  for (const auto& [name, task] : alloc.task_states) last = std::max(last, task.started_at);
  return last;
}

Problem check_problem(const model::Allocation& alloc) {
  const auto& checks = alloc.unhealthy_checks;
  const model::UnhealthyCheck& worst = *std::ranges::min_element(checks, {}, &model::UnhealthyCheck::pending);
  return alloc_problem(alloc, {"check-failing", "A check fails", "",
                               fmt::format(R"(Group "{}" is running, but the check "{}" of service "{}" {}.)",
                                           alloc.task_group, worst.check, worst.service,
                                           worst.pending ? "has not passed since its task started" : "fails"),
                               alloc.modify_time});
}

bool is_first_pass_overdue(const model::Allocation& alloc, WallTime now) {
  const model::TaskGroup& group = *alloc.job->find_group(alloc.task_group);
  Duration longest{};
  const auto add = [&](const std::vector<model::Service>& services) {
    for (const model::Service& service : services)
      for (const model::ServiceCheck& check : service.checks) longest = std::max(longest, check.interval);
  };
  add(group.services);
  for (const model::Task& task : group.tasks) add(task.services);
  return now >= last_start(alloc) + longest + first_pass_grace;
}

// An allocation whose main tasks have finished does not serve either, but it is not starting.
bool is_starting(const model::Allocation& alloc, model::Serving serving) {
  if (serving != model::Serving::tasks_not_running) return serving != model::Serving::serving;
  return alloc.client_status != model::ClientStatus::running || alloc.tasks_stopping ||
         std::ranges::any_of(alloc.task_states,
                             [](const auto& task) { return task.second.state == model::TaskRunState::pending; });
}

bool is_system_job(const model::Job& job) { return job.type == "system" || job.type == "sysbatch"; }

class Diagnosis {
 public:
  Diagnosis(const Call& call, const model::Job& job)
      : call_(call), job_(job), deployment_(call.state().latest_deployment(job.namespace_, job.id)) {
    if (deployment_ != nullptr && deployment_->job_create_index != job.create_index) deployment_ = nullptr;
  }

  JobHealth run() && {
    count_allocs();
    find_unplaced();
    judge_deployment();
    for (const model::TaskGroup& group : job_.task_groups) out_.desired += group.count.value_or(0);
    if (is_system_job(job_)) out_.desired = out_.running + out_.starting + out_.failing + out_.complete + out_.unplaced;
    out_.health = verdict();
    return std::move(out_);
  }

 private:
  bool is_deploying() const { return deployment_ != nullptr && deployment_->active(); }

  void count_allocs() {
    std::vector<const model::Allocation*> current;
    call_.state().allocs_of_job(job_.namespace_, job_.id, [&](const state::Ref<model::Allocation>& alloc) {
      if (alloc->job != nullptr && alloc->job->create_index == job_.create_index) current.push_back(alloc.get());
      return spend_on_row(call_.budget);
    });
    // A failed allocation counts until it is replaced. `next_allocation` is not always set, so a newer allocation with
    // the same name (and, for a system job, the same node) also counts as a replacement.
    std::map<std::pair<std::string_view, std::string_view>, std::uint64_t> newest;
    const auto place_of = [&](const model::Allocation& alloc) {
      return std::pair<std::string_view, std::string_view>(alloc.name,
                                                           is_system_job(job_) ? alloc.node_id : std::string_view());
    };
    if (std::ranges::any_of(current, &model::Allocation::client_terminal))
      for (const model::Allocation* alloc : current) {
        std::uint64_t& index = newest[place_of(*alloc)];
        index = std::max(index, alloc->create_index);
      }
    for (const model::Allocation* alloc : current) {
      if (alloc->server_terminal()) continue;
      if (alloc->client_terminal() && (!is_still_wanted(*alloc) || newest[place_of(*alloc)] != alloc->create_index))
        continue;
      count(*alloc);
    }
  }

  bool is_still_wanted(const model::Allocation& alloc) const {
    const model::TaskGroup* const group = job_.find_group(alloc.task_group);
    return alloc.next_allocation.empty() && group != nullptr && alloc.index() < group->count.value_or(0);
  }

  void count(const model::Allocation& alloc) {
    const model::Serving serving = model::serving_of(alloc, call_.state().node(alloc.node_id).get());
    if (serving == model::Serving::serving) ++out_.serving;
    if (alloc.client_status == model::ClientStatus::complete) {
      ++out_.complete;
    } else if (auto problem = problem_of(alloc, serving)) {
      ++out_.failing;
      add_problem(out_.problems, std::move(*problem));
    } else if (serving == model::Serving::checks_pending && is_first_pass_overdue(alloc, call_.now.wall)) {
      ++out_.failing;
      add_problem(out_.problems, check_problem(alloc));
    } else {
      ++(is_starting(alloc, serving) ? out_.starting : out_.running);
    }
  }

  std::optional<Problem> problem_of(const model::Allocation& alloc, model::Serving serving) const {
    const WallTime now = call_.now.wall;
    if (serving == model::Serving::node_unreachable || alloc.client_status == model::ClientStatus::lost)
      return alloc_problem(
          alloc, {"node-unreachable", "Node is unreachable", "",
                  fmt::format("Node \"{}\" stopped sending heartbeats.", alloc.node_name), alloc.modify_time});
    if (auto cause = task_cause(alloc, now)) return alloc_problem(alloc, std::move(*cause));
    if (alloc.client_status == model::ClientStatus::failed)
      return alloc_problem(alloc,
                           {"task-failed", "Allocation failed", "", alloc.client_description, alloc.modify_time});
    if (serving == model::Serving::checks_failing) return check_problem(alloc);
    const std::optional<bool> healthy = alloc.deployment_status ? alloc.deployment_status->healthy : std::nullopt;
    if (healthy == true) return std::nullopt;
    const WallTime started = last_start(alloc);
    // A replacement inherits its predecessor's problem until it has run for recovery_time. Otherwise a repeatedly
    // failing job would look healthy between failures.
    if (!alloc.previous_allocation.empty() && (!started.is_set() || now < started + recovery_time)) {
      const auto before = call_.state().alloc(alloc.previous_allocation);
      if (before != nullptr && before->client_status == model::ClientStatus::failed && before->job != nullptr &&
          before->job->version == alloc.job->version)
        if (auto cause = task_cause(*before, now)) return alloc_problem(*before, std::move(*cause));
    }
    return health_problem(alloc, healthy.has_value(), started);
  }

  std::optional<Problem> health_problem(const model::Allocation& alloc, bool is_unhealthy, WallTime started) const {
    if (deployment_ == nullptr || alloc.deployment_id != deployment_->id) return std::nullopt;
    if (is_unhealthy) {
      std::string why = "The allocation was marked unhealthy.";
      for (const auto& [name, task] : alloc.task_states)
        for (const model::TaskEvent& event : task.events)
          if (event.type == "Alloc Unhealthy") why = event.display_message;
      return alloc_problem(alloc, {"unhealthy", "Not healthy", "", std::move(why), alloc.modify_time});
    }
    const model::TaskGroup* const group = alloc.job->find_group(alloc.task_group);
    if (!is_deploying() || !started.is_set() || group == nullptr || !group->update ||
        group->update->health_check == "manual")
      return std::nullopt;
    const Duration needed = group->update->min_healthy_time;
    // An allocation that was updated in place is older than its deployment, and must become healthy again.
    started = std::max(started, WallTime{deployment_->create_time});
    if (call_.now.wall < started + needed + health_report_grace) return std::nullopt;
    Problem problem = alloc_problem(
        alloc, {"unhealthy", "Deployment is stuck", "",
                fmt::format("Group \"{}\" is running, but its checks have not passed continuously for {}.",
                            alloc.task_group, describe::duration_text(needed)),
                started.unix_ns});
    problem.is_critical = false;
    return problem;
  }

  Problem job_problem(std::string_view kind, std::string_view title, std::string cause, std::int64_t time) const {
    return {.kind = kind,
            .title = title,
            .cause = std::move(cause),
            .time = time,
            .namespace_ = job_.namespace_,
            .job_id = job_.id};
  }

  void find_unplaced() {
    const auto summary = call_.state().job_summary(job_.namespace_, job_.id);
    if (summary == nullptr) return;
    // A system job has no queued allocations for nodes that its constraints exclude, so a job that matches no node
    // needs a separate check.
    const bool runs_nowhere = is_system_job(job_) && out_.running + out_.starting + out_.failing + out_.complete == 0;
    for (const model::TaskGroup& group : job_.task_groups) {
      const auto counts = summary->summary.find(group.name);
      const std::int64_t queued = counts == summary->summary.end() ? 0 : counts->second.queued;
      if (queued <= 0 && !runs_nowhere) continue;
      out_.unplaced += queued;
      const model::Evaluation* const eval = last_failed_placement(group.name);
      if (eval == nullptr) continue;
      Problem problem = job_problem("unplaced", "Cannot be placed",
                                    fmt::format("Group \"{}\" cannot be placed: {}.", group.name,
                                                placement_cause(job_, group, eval->failed_tg_allocs.at(group.name))),
                                    eval->create_time);
      problem.group = group.name;
      problem.count = std::max<std::int64_t>(queued, 1);
      out_.problems.push_back(std::move(problem));
    }
  }

  const model::Evaluation* last_failed_placement(const std::string& group) const {
    const model::Evaluation* last = nullptr;
    call_.state().evals_of_job(job_.namespace_, job_.id, [&](const state::Ref<model::Evaluation>& eval) {
      if (eval->failed_tg_allocs.contains(group) && eval->modify_index >= job_.job_modify_index &&
          (last == nullptr || eval->modify_index > last->modify_index))
        last = eval.get();
      return spend_on_row(call_.budget);
    });
    return last;
  }

  void judge_deployment() {
    if (deployment_ == nullptr || deployment_->job_version != job_.version) return;
    const auto add = [&](std::string_view kind, std::string_view title, std::string_view text) {
      out_.problems.push_back(
          job_problem(kind, title, fmt::format("Version {}: {}.", job_.version, text), deployment_->modify_time));
      out_.problems.back().is_critical = deployment_->status == model::DeploymentStatus::failed;
    };
    const auto is_done = [](const auto& group) { return group.second.desired_canaries == 0 || group.second.is_done(); };
    if (deployment_->status == model::DeploymentStatus::failed)
      add("deployment-failed", "Deployment failed", deployment_->status_description);
    else if (deployment_->status == model::DeploymentStatus::paused)
      add("deployment-paused", "Deployment is paused", "the deployment does not continue until it is resumed");
    else if (is_deploying() && deployment_->requires_promotion() && !deployment_->promotes_itself() &&
             std::ranges::all_of(deployment_->task_groups, is_done))
      add("needs-promotion", "Waiting for promotion", "the canaries are healthy and ready to be promoted");
  }

  std::string_view verdict() const {
    const bool is_critical = std::ranges::any_of(out_.problems, &Problem::is_critical);
    if (is_critical) return out_.running == 0 ? "failing" : "degraded";
    if (out_.failing > 0) return "degraded";
    if (is_deploying()) return "deploying";
    if (job_.status == model::JobStatus::dead) return job_.type == "service" ? "stopped" : "complete";
    return out_.running + out_.complete < out_.desired ? "starting" : "healthy";
  }

  const Call& call_;
  const model::Job& job_;
  state::Ref<model::Deployment> deployment_;
  JobHealth out_;
};

// Returns the health of a periodic or parameterized job, based on its children. Of the finished children only the
// latest counts, so a success clears an earlier failure.
JobHealth parent_health(const Call& call, const model::Job& parent) {
  JobHealth out;
  const auto add_child = [&](const model::Job& child) {
    JobHealth its = job_health(call, child);
    for (Problem& problem : its.problems) add_problem(out.problems, std::move(problem));
    out.running += its.running;
    out.serving += its.serving;
    out.starting += its.starting;
    out.failing += its.failing;
    out.unplaced += its.unplaced;
  };
  const model::Job* last_ended = nullptr;
  call.state().jobs(parent.namespace_, parent.id + "/", [&](const state::Ref<model::Job>& child) {
    if (child->parent_id != parent.id) return spend_on_row(call.budget);
    if (child->status != model::JobStatus::dead)
      add_child(*child);
    else if (last_ended == nullptr || child->create_index > last_ended->create_index)
      last_ended = child.get();
    return spend_on_row(call.budget);
  });
  if (last_ended != nullptr) add_child(*last_ended);
  out.desired = out.running + out.starting + out.failing + out.unplaced;
  out.health = out.problems.empty() ? "scheduled" : "degraded";
  return out;
}

}  // namespace

boost::json::value problem_json(const Problem& problem) {
  return boost::json::object{{"Kind", problem.kind},
                             {"Title", problem.title},
                             {"Severity", problem.is_critical ? "critical" : "warning"},
                             {"Cause", problem.cause},
                             {"Time", problem.time},
                             {"Count", problem.count},
                             {"Namespace", problem.namespace_},
                             {"JobID", problem.job_id},
                             {"Group", problem.group},
                             {"Task", problem.task},
                             {"AllocID", problem.alloc_id},
                             {"NodeID", problem.node_id},
                             {"NodeName", problem.node_name}};
}

JobHealth job_health(const Call& call, const model::Job& job) {
  if (job.stop) return {.health = "stopped"};
  JobHealth out = job.is_periodic() || job.is_parameterized() ? parent_health(call, job) : Diagnosis(call, job).run();
  if (!state::is_held(call.state(), job)) return out;
  out.health = "held";
  out.problems.push_back({.kind = "held",
                          .title = "Job is held",
                          .is_critical = false,
                          .cause = "No allocations or child jobs start until the job is released.",
                          .time = job.submit_time,
                          .namespace_ = job.namespace_,
                          .job_id = job.id});
  return out;
}

}  // namespace core::api
