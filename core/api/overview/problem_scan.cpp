#include "core/api/overview/problem_scan.hpp"

#include <algorithm>
#include <set>

#include <fmt/format.h>

#include "core/api/admission.hpp"
#include "core/api/overview/machine_problems.hpp"
#include "core/api/overview/root_causes.hpp"
#include "core/api/route.hpp"
#include "core/base/utf8.hpp"

namespace core::api {
namespace {

constexpr std::size_t max_cause_bytes = 1000;

model::AnnouncedProblem announcement_of(const Problem& problem, const std::string& subject) {
  return {.id = cause_id(fmt::format("{}\n{}", subject, problem.is_critical)),
          .cause_id = cause_id(problem.root_key),
          .kind = std::string(problem.kind),
          .title = std::string(problem.title),
          .critical = problem.is_critical,
          .cause = base::valid_utf8(problem.cause.substr(0, max_cause_bytes)),
          .advice = problem.facts.advice};
}

void scan_job(const model::Job& job, const JobHealth& health, ProblemScan& out) {
  std::set<std::string_view> causes;
  for (const Problem& problem : health.problems) {
    if (!causes.insert(problem.root_key).second) continue;                         // a consequence
    const bool is_of_whole_job = job.runs_to_completion() && problem.is_critical;  // it outlasts the run and its groups
    const std::string_view part = is_of_whole_job         ? std::string_view()
                                  : problem.group.empty() ? problem.kind
                                                          : problem.group;
    auto& added =
        out.problems.emplace_back(announcement_of(problem, fmt::format("{}\n{}\n{}", job.namespace_, job.id, part)));
    added.namespace_ = job.namespace_;
    added.job_id = job.id;
  }
  const bool wants_instances =
      !job.runs_to_completion() && health.health != "held" && (health.desired > 0 || job.is_per_node());
  if (wants_instances && health.serving == 0 && !health.problems.empty() &&
      out.jobs_down.size() < ProblemScan::max_listed)
    out.jobs_down.emplace_back(job.namespace_, job.id);
}

void scan_all(const Call& call, ProblemScan& out) {
  ClusterFacts cluster(call);
  std::vector<Problem> of_machines = machine_problems(call);
  for (const Outage& outage : cluster.outages())
    for (const model::Node* node : outage.nodes)
      of_machines.emplace_back(node_problem(call.state(), *node)).root_key = outage.key;
  for (const Problem& problem : of_machines)
    out.problems
        .emplace_back(
            announcement_of(problem, fmt::format("{} {}{}", problem.kind, problem.server,
                                                 problem.node_id.empty() ? problem.node_name : problem.node_id)))
        .machine = problem.server + problem.node_name;
  call.state().scan_jobs("*", "", [&](const model::Job& job, const state::Ref<model::Job>& /*owner*/) {
    if (is_listed_itself(call, job) && !has_completed_cleanly(call, job))
      scan_job(job, job_health(call, job, cluster), out);
    return spend_on_row(call.budget);
  });
  std::ranges::stable_partition(out.problems, &model::AnnouncedProblem::critical);
  std::set<std::string> ids;
  for (model::AnnouncedProblem& one : std::exchange(out.problems, {})) {
    if (!ids.insert(one.id).second) continue;
    ++(one.critical ? out.critical : out.warnings);
    if (ids.size() <= ProblemScan::max_listed || call.state().row<state::AnnouncedProblems>(one.id) != nullptr)
      out.problems.push_back(std::move(one));
  }
  out.is_complete = !call.budget.is_used_up();
}

}  // namespace

std::shared_ptr<world::Work> scan_for_problems(const View& view, Now now, std::shared_ptr<ProblemScan> result) {
  static constexpr Route internal{Method::get, "", By::leader, needs::Management{}, nullptr};
  Request request;
  request.next = std::make_shared<const NextStep>(
      NextStep{[result = std::move(result)](Call& call, const auto& /*before*/) -> Outcome {
        scan_all(call, *result);
        return Answer{};
      }});
  return std::make_shared<Computation>(view, std::move(request), Admitted{.route = &internal},
                                       Occasion{now, now.instant}, Rng(0), request_budget);
}

}  // namespace core::api
