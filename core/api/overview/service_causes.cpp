// Tests why a failing task may not reach the services that its job names.
#include <algorithm>
#include <map>

#include <fmt/format.h>
#include <re2/re2.h>

#include "core/api/overview/tested_causes.hpp"
#include "core/model/private_services.hpp"
#include "core/model/serving.hpp"

namespace core::api {
namespace {

constexpr std::size_t max_services_tested = 16;

enum class Lookup : std::uint8_t { bare_name, by_template, by_dns };

struct ServiceUse {
  Lookup lookup = Lookup::bare_name;
  std::string port;  // as written after the name, if it is a number
};

/// The services of its own namespace that the task may mean, by name.
std::map<std::string, ServiceUse> services_named(const Call& call, const model::Task& task) {
  static const RE2 in_template(R"re(nomadService\s+"(?:[\w-]+\.)?([\w-]+)"())re");
  static const RE2 in_dns(R"re(\b([a-zA-Z0-9][\w-]*)\.service\.nomad\b(?::(\d+))?)re");
  static const RE2 in_url(R"re(://(?:[^/@\s]*@)?([a-zA-Z][\w-]*)(?::(\d+))?(?:[/?\s]|$))re");
  static const RE2 with_port(R"re(^([a-zA-Z][\w-]*):(\d+)$)re");
  // A name alone may also be that of a user or a database.
  static const RE2 alone(R"re(^([a-zA-Z][\w-]*)()$)re");
  static const RE2 key_of_host("(?i)(host|hostname|addr|address|server)$");
  std::map<std::string, ServiceUse> out;
  const auto search = [&](std::string_view text, const RE2& pattern, Lookup lookup) {
    if (!call.budget.spend(1 + text.size())) return;
    re2::StringPiece rest(text.data(), text.size());
    std::string name;
    std::string port;
    while (out.size() < max_services_tested && RE2::FindAndConsume(&rest, pattern, &name, &port))
      if (ServiceUse& use = out[name]; lookup >= use.lookup) use = {lookup, port};
  };
  const auto search_value = [&](std::string_view text) {
    search(text, in_dns, Lookup::by_dns);
    for (const RE2* const pattern : {&in_url, &with_port}) search(text, *pattern, Lookup::bare_name);
  };
  for (const auto& one : task.templates) {
    search(one.embedded_tmpl, in_template, Lookup::by_template);
    search(one.embedded_tmpl, in_dns, Lookup::by_dns);
  }
  for (const auto& [key, value] : task.env) {
    search_value(value);
    if (RE2::PartialMatch(key, key_of_host)) search(value, alone, Lookup::bare_name);
  }
  const auto* const config = task.config.if_object();
  if (const auto* const args = config != nullptr && config->contains("args") ? config->at("args").if_array() : nullptr)
    for (const boost::json::value& arg : *args)
      if (arg.is_string()) search_value(arg.get_string());
  return out;
}

const model::Service* service_in(const model::TaskGroup& group, const std::string& name) {
  if (const auto own = std::ranges::find(group.services, name, &model::Service::name); own != group.services.end())
    return &*own;
  for (const model::Task& task : group.tasks)
    if (const auto own = std::ranges::find(task.services, name, &model::Service::name); own != task.services.end())
      return &*own;
  return nullptr;
}

/// Whether the job has its own say in how the task resolves names.
bool sets_resolver(const model::TaskGroup& group, const model::Task& task) {
  const auto* const config = task.config.if_object();
  const auto is_set = [&](const char* key) { return config != nullptr && config->contains(key); };
  return std::ranges::any_of(group.networks, [](const auto& network) { return network.dns.has_value(); }) ||
         std::ranges::any_of(std::array{"dns_servers", "dns_search_domains", "extra_hosts", "network_mode"}, is_set);
}

void add_no_instance(const std::string& name, Problem& problem) {
  add_finding(problem, fmt::format(R"(It uses the service "{}", of which no instance is serving.)", name), "");
}

// Most programs ask DNS only for the address.
void test_port(const model::Allocation& instance, const std::string& name, const ServiceUse& use, bool has_short_names,
               Problem& problem) {
  const model::TaskGroup* const group =
      instance.job != nullptr ? instance.job->find_group(instance.task_group) : nullptr;
  const model::Service* const service = group != nullptr ? service_in(*group, name) : nullptr;
  if (service == nullptr || group->networks.empty() || service->address_mode == "alloc" ||
      service->address_mode == "driver")
    return;
  const model::NetworkResource& network = group->networks.front();
  const auto fixed = std::ranges::find(network.reserved_ports, service->port_label, &model::Port::label);
  if (std::ranges::count(network.dynamic_ports, service->port_label, &model::Port::label) > 0)
    add_finding(problem, fmt::format(R"(It finds the service "{}" by DNS, but that has a dynamic port.)", name),
                has_short_names
                    ? fmt::format(R"(Use its short name "{}", which is on the port `to`.)", name)
                    : "Give that service a static port, or read its address and port in a template with nomadService.");
  else if (fixed != network.reserved_ports.end() && !use.port.empty() && use.port != std::to_string(fixed->value))
    add_finding(
        problem,
        fmt::format(R"(It names port {} of the service "{}", which is on port {}.)", use.port, name, fixed->value),
        "Correct the port in one of the two jobs.");
}

void test_short_name(const model::Allocation* instance, bool exists, const std::string& name, const ServiceUse& use,
                     const model::TaskGroup& group, const model::Task& task, Problem& problem) {
  if (instance == nullptr) {
    if (exists) return add_no_instance(name, problem);
    if (name == "localhost") return;
    return add_finding(
        problem,
        fmt::format(R"(It uses "{}" as a host name, but no service of that name runs in its namespace.)", name),
        R"(A short name needs a service block with that name and provider = "nomad".)");
  }
  const auto offered = std::ranges::find(instance->services, name, &model::ServiceInstance::name);
  if (offered == instance->services.end()) return;
  const auto& ports = instance->allocated_resources.shared.ports;
  const auto port = std::ranges::find(ports, offered->port, &model::AllocatedPort::value);
  if (port == ports.end() || port->to <= 0 || use.port == std::to_string(port->value)) return;
  const bool is_in_host_network =
      task.driver != "docker" && task.driver != "podman" &&
      (group.networks.empty() || group.networks.front().mode.empty() || group.networks.front().mode == "host");
  if (!use.port.empty() && use.port != std::to_string(port->to))
    add_finding(problem,
                fmt::format(R"(It names port {} of the service "{}", which is on port {}.)", use.port, name, port->to),
                "Correct the port in one of the two jobs.");
  else if (is_in_host_network && port->to != port->value)
    add_finding(problem,
                fmt::format(R"(In the host's network, it cannot reach the service "{}" on port {}.)", name, port->to),
                R"(Set mode = "bridge" in its group's network block.)");
}

}  // namespace

void test_needed_services(const Call& call, const model::Allocation& alloc, const model::TaskGroup& group,
                          const model::Task& task, Problem& problem) {
  const auto node = call.state().node(alloc.node_id);
  const bool lacks_dns = node != nullptr && !node->attributes.contains("dns.port");
  const bool has_short_names =
      node != nullptr && !lacks_dns && node->attributes.contains(model::private_services_attribute);
  for (const auto& [name, use] : services_named(call, task)) {
    if (service_in(group, name) != nullptr) continue;
    bool exists = false;
    state::Ref<model::Allocation> serving;
    call.state().allocs_of_service(problem.namespace_, name, [&](const state::Ref<model::Allocation>& one) {
      exists = true;
      if (model::is_serving(*one, call.state().node(one->node_id).get())) serving = one;
      return serving == nullptr && spend_on_row(call.budget);
    });
    if (use.lookup == Lookup::bare_name && has_short_names) {
      if (!sets_resolver(group, task)) test_short_name(serving.get(), exists, name, use, group, task, problem);
    } else if (use.lookup == Lookup::bare_name) {
      if (exists && !sets_resolver(group, task))
        add_finding(
            problem, fmt::format(R"(It uses "{}" as a host name, but a service's name alone does not resolve.)", name),
            fmt::format(
                R"(Write {}.service.nomad, or put dns {{ searches = ["service.nomad"] }} in the group's network block.{})",
                name, lacks_dns ? " Also enable client.dns on its node." : ""));
    } else if (use.lookup == Lookup::by_dns && lacks_dns && !sets_resolver(group, task)) {
      if (serving == nullptr) add_no_instance(name, problem);
      add_finding(
          problem,
          fmt::format(R"(It uses the name {}.service.nomad, but node "{}" runs no DNS server for services.)", name,
                      alloc.node_name),
          "Enable client.dns on that node and restart its agent, or read the address in a template with nomadService.");
    } else if (serving == nullptr) {
      add_no_instance(name, problem);
    } else if (use.lookup == Lookup::by_dns) {
      test_port(*serving, name, use, has_short_names, problem);
    }
  }
}

}  // namespace core::api
