#include "core/api/overview/problem.hpp"

#include <algorithm>
#include <utility>

#include <fmt/format.h>
#include <boost/json/array.hpp>
#include <boost/json/object.hpp>

#include "core/describe/hash.hpp"

namespace core::api {
namespace {

/// The key of a cause that lies in one job. The children of a job share their keys.
std::string own_root_key(const model::Job& job, std::string_view group, std::string_view what) {
  return fmt::format("job\n{}\n{}\n{}\n{}", job.namespace_, job.parent_id.empty() ? job.id : job.parent_id, group,
                     what);
}

void add_facts(const CauseFacts& facts, boost::json::object& out) {
  using Text = std::pair<const char*, std::string_view>;
  for (const auto& [name, text] :
       {Text{"Reason", facts.reason}, Text{"Advice", facts.advice}, Text{"WaitingTask", facts.waiting_task},
        Text{"LogTask", facts.log_task}, Text{"Driver", facts.driver}, Text{"Image", facts.image},
        Text{"Variable", facts.variable}, Text{"VariableNamespace", facts.variable_namespace},
        Text{"Service", facts.service}, Text{"Check", facts.check}, Text{"NodePool", facts.node_pool},
        Text{"Constraint", facts.constraint}, Text{"Volume", facts.volume}, Text{"Dimension", facts.dimension},
        Text{"DeploymentID", facts.deployment_id}})
    if (!text.empty()) out[name] = text;
  for (const auto& [name, number] : {std::pair{"ExitCode", facts.exit_code},
                                     {"Failures", facts.failures},
                                     {"Needed", facts.needed},
                                     {"Largest", facts.largest},
                                     {"MostFree", facts.most_free},
                                     {"FailedVersion", facts.failed_version}})
    if (number) out[name] = *number;
  if (!facts.alloc_ids.empty()) out["AllocIDs"] = boost::json::array(facts.alloc_ids.begin(), facts.alloc_ids.end());
}

}  // namespace

std::string cause_id(const std::string& root_key) { return fmt::format("{:016x}", describe::hash_of(root_key)); }

boost::json::value problem_json(const Problem& problem) {
  boost::json::object out{{"Kind", problem.kind},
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
                          {"NodeName", problem.node_name},
                          {"CauseID", cause_id(problem.root_key)}};
  if (problem.runs > 0) out["Runs"] = problem.runs;
  if (!problem.server.empty()) out["Server"] = problem.server;
  add_facts(problem.facts, out);
  return out;
}

Problem machine_problem(model::ProblemKind kind, std::string_view machine, std::string_view fact,
                        std::string root_key) {
  return {.kind = kind->name(),
          .title = kind->title,
          .is_critical = kind->is_critical(),
          .cause = fmt::format(fmt::runtime(kind->cause), machine, fact),
          .facts = {.advice = fmt::format(fmt::runtime(kind->advice), machine, fact)},
          .root_key = std::move(root_key)};
}

Problem job_problem(const model::Job& job, model::ProblemKind kind, std::string cause, std::int64_t time) {
  Problem out = job_problem(job, kind->name(), kind->title, std::move(cause), time);
  out.is_critical = kind->is_critical();
  out.facts.advice = fmt::format(fmt::runtime(kind->advice), job.id);
  return out;
}

TaskCause cause_of(model::ProblemKind kind, std::string task, std::string text, std::int64_t time, CauseFacts facts) {
  if (facts.advice.empty()) facts.advice = kind->advice;
  return {kind->name(), kind->title, std::move(task), std::move(text), time, std::move(facts), kind};
}

Problem job_problem(const model::Job& job, std::string_view kind, std::string_view title, std::string cause,
                    std::int64_t time) {
  return {.kind = kind,
          .title = title,
          .cause = std::move(cause),
          .time = time,
          .namespace_ = job.namespace_,
          .job_id = job.id,
          .root_key = own_root_key(job, "", kind)};
}

Problem alloc_problem(const model::Allocation& alloc, TaskCause cause) {
  // A task's first exit and its later ones are one cause, and so are a failing check and the restarts that it triggers.
  const bool is_check = cause.kind == "check-failing" || cause.facts.reason == "check";
  const std::string what = is_check ? "check" : cause.task.empty() ? std::string(cause.kind) : "task " + cause.task;
  std::string key =
      cause.facts.shared_key.empty() ? own_root_key(*alloc.job, alloc.task_group, what) : cause.facts.shared_key;
  return {.kind = cause.kind,
          .title = cause.title,
          .is_critical = !cause.row || (*cause.row)->is_critical(),
          .cause = std::move(cause.text),
          .time = cause.time,
          .namespace_ = alloc.namespace_,
          .job_id = alloc.job_id,
          .group = alloc.task_group,
          .task = std::move(cause.task),
          .alloc_id = alloc.id,
          .node_id = alloc.node_id,
          .node_name = alloc.node_name,
          .facts = std::move(cause.facts),
          .root_key = std::move(key),
          .own_count = 1};
}

void add_problem(std::vector<Problem>& problems, Problem problem) {
  // Errors that name their allocation are all different. They must not give one problem each.
  const auto same = std::ranges::find_if(problems, [&](const Problem& other) {
    const bool is_same_step =
        problem.is("start-failure") && other.task == problem.task && other.facts.reason == problem.facts.reason;
    return other.kind == problem.kind && other.group == problem.group &&
           (other.root_key == problem.root_key || is_same_step);
  });
  if (same == problems.end()) return problems.push_back(std::move(problem));
  if (std::pair(problem.is_critical, problem.time) > std::pair(same->is_critical, same->time))
    std::swap(*same, problem);
  same->count += problem.count;
  same->own_count += problem.own_count;
  same->runs += problem.runs;
}

}  // namespace core::api
