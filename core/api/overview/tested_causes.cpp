#include "core/api/overview/tested_causes.hpp"

#include <algorithm>
#include <set>
#include <utility>

#include <fmt/format.h>
#include <re2/re2.h>

#include "core/model/serving.hpp"

namespace core::api {
namespace {

constexpr std::size_t max_services_tested = 16;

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
  const std::string need = variable_need(facts.variable);
  for (std::string* const text : {&problem.cause, &facts.shared_text})
    if (const std::size_t at = text->find(need); at != std::string::npos) text->insert(at + need.size(), finding);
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
    if (!calls_host || !is_unpublished(group, label)) return;
    problem.is_critical = problem.is_critical || problem.kind == "unhealthy";
    problem.cause += fmt::format(" No container publishes the port \"{}\".", label);
    problem.facts.advice = fmt::format("Add ports = [\"{}\"] to the task's config block.", label);
    return;
  }
}

/// The services of its own namespace that the task names in its templates and its environment.
std::set<std::string> services_named(const Call& call, const model::Task& task) {
  static const RE2 mention(R"re(nomadService\s+"(?:[\w-]+\.)?([\w-]+)"|\b([a-zA-Z0-9][\w-]*)\.service\.nomad\b)re");
  std::set<std::string> out;
  const auto search = [&](const std::string& text) {
    if (!call.budget.spend(1 + text.size())) return;
    re2::StringPiece rest(text);
    std::string in_template;
    std::string in_dns;
    while (out.size() < max_services_tested && RE2::FindAndConsume(&rest, mention, &in_template, &in_dns))
      out.insert(in_template + in_dns);
  };
  for (const auto& one : task.templates) search(one.embedded_tmpl);
  for (const auto& [name, value] : task.env) search(value);
  return out;
}

void test_needed_services(const Call& call, const model::TaskGroup& group, const model::Task& task, Problem& problem) {
  std::set<std::string> names = services_named(call, task);
  for (const DiagnosedService& own : services_in(group)) names.erase(own.service->name);
  for (const std::string& name : names) {
    bool serves = false;
    call.state().allocs_of_service(problem.namespace_, name, [&](const state::Ref<model::Allocation>& alloc) {
      serves = model::is_serving(*alloc, call.state().node(alloc->node_id).get());
      return !serves && spend_on_row(call.budget);
    });
    if (!serves) problem.cause += fmt::format(" It uses the service \"{}\", of which no instance is serving.", name);
  }
}

}  // namespace

void test_task_cause(const Call& call, Problem& problem) {
  const auto alloc = problem.alloc_id.empty() ? nullptr : call.state().alloc(problem.alloc_id);
  const model::TaskGroup* const group =
      alloc != nullptr && alloc->job != nullptr ? alloc->job->find_group(alloc->task_group) : nullptr;
  if (group == nullptr) return;
  if (problem.kind == "template-blocked" && !problem.facts.variable.empty())
    return test_variable(call, *alloc, problem);
  if (problem.facts.reason == "check") test_check(*group, problem);
  // What serves now says nothing about a failure that is over.
  if (problem.kind == "restarts" || problem.kind == "reverted" ||
      (alloc->job->runs_to_completion() && alloc->terminal()))
    return;
  const model::Task* const task = group->find_task(problem.task.empty() ? problem.facts.log_task : problem.task);
  if (task != nullptr && (problem.facts.reason == "check" || problem.facts.reason == "exit"))
    test_needed_services(call, *group, *task, problem);
}

std::optional<Problem> unregistered_service(ClusterFacts& cluster, const model::Job& job,
                                            const model::TaskGroup& group) {
  for (const auto& [service, task] : services_in(group)) {
    if (service->provider != "consul" || cluster.has_consul()) continue;
    Problem out = job_problem(
        job, "service-unregistered", "Service is not registered",
        fmt::format(R"(Service "{}" has the provider "consul", which is the default, but no client has Consul.)",
                    service->name),
        job.submit_time);
    out.is_critical = false;
    out.facts.service = service->name;
    out.facts.advice = R"(Set provider = "nomad" in the service block, or run Consul on the clients.)";
    return out;
  }
  return std::nullopt;
}

}  // namespace core::api
