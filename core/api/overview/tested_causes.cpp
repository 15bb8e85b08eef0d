#include "core/api/overview/tested_causes.hpp"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

namespace core::api {
namespace {

bool task_may_read(const Call& call, const model::Allocation& alloc, const Problem& problem) {
  if (!call.view.acl().enabled) return true;
  const std::string& job_id = alloc.job->parent_id.empty() ? alloc.job_id : alloc.job->parent_id;
  call.state().rows<state::AclPolicies>("", [&](const auto&) { return call.budget.spend(1); });
  Holder holder = holder_of_task(call.state(), {alloc.namespace_, job_id, alloc.task_group, problem.task});
  for (const auto& policy : holder.policies)
    if (!call.budget.spend(10 * policy->rules.size())) return true;
  const Identity task = Identities().of(std::move(holder));
  return task.rights->on_variable(problem.facts.variable_namespace, problem.facts.variable, task.workload).may("read");
}

void test_variable(const Call& call, const model::Allocation& alloc, Problem& problem) {
  CauseFacts& facts = problem.facts;
  const auto reader =
      call.identity.rights->on_variable(facts.variable_namespace, facts.variable, call.identity.workload);
  const bool is_missing =
      (reader.may("list") || reader.may("read")) &&
      call.state().row<state::Variables>(state::pair_key(facts.variable_namespace, facts.variable)) == nullptr;
  std::string_view finding = ", and has not received it";
  if (!task_may_read(call, alloc, problem)) {
    finding = is_missing ? ", which does not exist, and which no ACL policy allows the task to read"
                         : ", which no ACL policy allows the task to read";
    facts.reason = "variable-denied";
    facts.advice =
        "Attach a policy that grants the path with `nomad acl policy apply -job`, or use the job's own path below "
        "nomad/jobs.";
    problem.root_key += "\ndenied";
  } else if (is_missing) {
    finding = ", which does not exist";
    facts.advice = "Create the variable. Waiting tasks then start without further action.";
  } else {
    facts.reason = "variable-unreadable";
  }
  const model::Task* const task = alloc.job->find_group(alloc.task_group)->find_task(problem.task);
  problem.cause = word_variable_wait(task, problem.task, finding, facts) + facts.notes;
}

struct DiagnosedService {
  const model::Service* service;
  const model::Task* task;  // null for a service of the group
};

std::vector<DiagnosedService> services_in(const model::TaskGroup& group) {
  std::vector<DiagnosedService> out;
  out.reserve(group.services.size());
  for (const model::Service& service : group.services) out.push_back({&service, nullptr});
  for (const model::Task& task : group.tasks)
    for (const model::Service& service : task.services) out.push_back({&service, &task});
  return out;
}

/// Whether it is certain that no task can be reached at this port of the host.
bool is_unpublished(const model::TaskGroup& group, const std::string& label) {
  if (group.networks.empty()) return false;
  const model::NetworkResource& network = group.networks.front();
  const auto has_label = [&](const auto& ports) { return std::ranges::count(ports, label, &model::Port::label) > 0; };
  if (!network.mode.empty() && network.mode != "host") return false;
  if (!has_label(network.dynamic_ports) && !has_label(network.reserved_ports)) return false;
  return std::ranges::all_of(group.tasks, [&](const model::Task& task) {
    if (task.lifecycle && !task.lifecycle->sidecar) return true;
    const auto* const config = task.config.if_object();
    if ((task.driver != "docker" && task.driver != "podman") || config == nullptr || config->contains("network_mode") ||
        config->contains("port_map"))
      return false;
    const auto* const ports = config->contains("ports") ? config->at("ports").if_array() : nullptr;
    return ports == nullptr || std::ranges::none_of(*ports, [&](const boost::json::value& one) {
             return one.is_string() && (one.get_string() == label || std::string_view(one.get_string()).contains("${"));
           });
  });
}

void test_check(const model::TaskGroup& group, Problem& problem) {
  const auto main = std::ranges::find_if(group.tasks, [](const model::Task& task) { return !task.lifecycle; });
  if (main != group.tasks.end()) problem.facts.log_task = main->name;
  for (const auto& [service, task] : services_in(group)) {
    const auto check = std::ranges::find(service->checks, problem.facts.check, &model::ServiceCheck::name);
    if (check == service->checks.end() || (!problem.facts.service.empty() && service->name != problem.facts.service))
      continue;
    if (task != nullptr || !service->task_name.empty())
      problem.facts.log_task = task != nullptr ? task->name : service->task_name;
    const std::string& label = check->port_label.empty() ? service->port_label : check->port_label;
    const bool calls_host = check->type != "script" && service->address.empty() &&
                            (check->address_mode.empty() || check->address_mode == "host");
    if (!calls_host || !is_unpublished(group, label)) {
      // The query may have a secret.
      if (check->type == "http")
        add_finding(
            problem,
            fmt::format(R"(The check requests {} on port "{}".)", check->path.substr(0, check->path.find('?')), label),
            "");
      return;
    }
    problem.is_critical = problem.is_critical || problem.is("unhealthy");
    return add_finding(problem, fmt::format("No container publishes the port \"{}\".", label),
                       fmt::format("Add ports = [\"{}\"] to the task's config block.", label));
  }
}

}  // namespace

void add_finding(Problem& problem, const std::string& sentence, std::string advice) {
  problem.cause += (problem.cause.ends_with('.') ? " " : ". ") + sentence;
  if (!advice.empty()) problem.facts.advice = std::move(advice);
}

void test_task_cause(const Call& call, Problem& problem) {
  const auto alloc = problem.alloc_id.empty() ? nullptr : call.state().alloc(problem.alloc_id);
  const model::TaskGroup* const group =
      alloc != nullptr && alloc->job != nullptr ? alloc->job->find_group(alloc->task_group) : nullptr;
  if (group == nullptr) return;
  if (problem.is("template-blocked") && !problem.facts.variable.empty()) return test_variable(call, *alloc, problem);
  if (problem.facts.reason == "check") test_check(*group, problem);
  const model::Task* const task = group->find_task(problem.task.empty() ? problem.facts.log_task : problem.task);
  if (task == nullptr || problem.is("restarts") || (problem.facts.reason != "check" && problem.facts.reason != "exit"))
    return;
  test_task_spec(call, *group, *task, problem);
  // What serves now says nothing about a failure that is over.
  if (!problem.is("reverted") && !(alloc->job->runs_to_completion() && alloc->terminal()))
    test_needed_services(call, *alloc, *group, *task, problem);
}

std::optional<Problem> unregistered_service(ClusterFacts& cluster, const model::Job& job,
                                            const model::TaskGroup& group) {
  for (const auto& [service, task] : services_in(group)) {
    if (service->provider != "consul" || cluster.has_consul()) continue;
    Problem out = job_problem(
        job, "service-unregistered",
        fmt::format(R"(Service "{}" has the provider "consul", which is the default, but no client has Consul.)",
                    service->name),
        job.submit_time);
    out.facts.service = service->name;
    return out;
  }
  return std::nullopt;
}

}  // namespace core::api
