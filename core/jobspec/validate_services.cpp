// Validates services and their checks.
#include <set>
#include <tuple>

#include <fmt/format.h>
#include <re2/re2.h>

#include "core/describe/text.hpp"
#include "core/jobspec/checks.hpp"
#include "core/jobspec/connect.hpp"

namespace core::jobspec::checks {
namespace {

constexpr Duration min_check_time = 1s;

template <class... Words>
bool is_one_of(std::string_view word, Words... words) {
  return ((word == words) || ...);
}

bool is_number(std::string_view text) {
  return !text.empty() && text.find_first_not_of("0123456789") == std::string_view::npos;
}

bool needs_port(const model::ServiceCheck& check) { return is_one_of(check.type, "http", "tcp", "grpc"); }

void check_times(const model::ServiceCheck& check, Errors& out) {
  if (check.interval == Duration{})
    out.emplace_back("missing required value interval. Interval cannot be less than 1s");
  else if (check.interval < min_check_time)
    out.push_back(fmt::format("interval ({}) cannot be lower than 1s", describe::duration_text(check.interval)));
  if (check.timeout == Duration{})
    out.emplace_back("missing required value timeout. Timeout cannot be less than 1s");
  else if (check.timeout < min_check_time)
    out.push_back(
        fmt::format("timeout ({}) is lower than required minimum timeout 1s", describe::duration_text(check.timeout)));
}

void check_restarts(const model::ServiceCheck& check, Errors& out) {
  if (!check.check_restart) return;
  const model::CheckRestart& restart = *check.check_restart;
  if (restart.limit < 0)
    out.push_back(fmt::format("limit must be greater than or equal to 0 but found {}", restart.limit));
  if (restart.grace < Duration{})
    out.push_back(fmt::format("grace period must be greater than or equal to 0 but found {}", restart.grace.count()));
  if (check.on_update == "ignore") out.emplace_back("on_update value \"ignore\" is not compatible with check_restart");
  if (check.on_update == "ignore_warnings" && !restart.ignore_warnings)
    out.emplace_back(
        "on_update value \"ignore_warnings\" not supported with check_restart ignore_warnings value \"false\"");
}

bool is_method(std::string_view text) {
  std::string upper(text);
  for (char& c : upper) c = static_cast<char>(c >= 'a' && c <= 'z' ? c - 'a' + 'A' : c);
  return is_one_of(upper, "GET", "HEAD", "POST", "PUT", "PATCH", "DELETE", "CONNECT", "OPTIONS", "TRACE");
}

// Rejects settings that only Consul checks support.
void check_of_nomad(const model::ServiceCheck& check, Errors& out) {
  const auto only_consul = [&](bool used, std::string_view what) {
    if (used) out.push_back(fmt::format("{} may only be set for Consul service checks", what));
  };
  only_consul(check.expose, "expose");
  if (check.on_update == "ignore_warnings")
    out.emplace_back("on_update may only be set to ignore_warnings for Consul service checks");
  if (check.check_restart && check.check_restart->ignore_warnings)
    out.emplace_back("ignore_warnings on check_restart only supported for Consul service checks");
  only_consul(check.address_mode == "driver", "address_mode = driver");
  if (check.type == "http" && !check.method.empty() && !is_method(check.method))
    out.push_back(fmt::format("method type \"{}\" not supported in Nomad http check", check.method));
  if (check.success_before_passing < 0) out.emplace_back("success_before_passing must be non-negative");
  if (check.failures_before_critical < 0) out.emplace_back("failures_before_critical must be non-negative");
  only_consul(check.failures_before_warning != 0, "failures_before_warning");
  only_consul(!check.tls_server_name.empty(), "tls_server_name");
}

void check_check(const model::ServiceCheck& check, const model::Service& service, Errors& out) {
  const bool nomad = service.provider == "nomad";
  if (!is_one_of(check.type, "http", "tcp", "script") && (nomad || check.type != "grpc"))
    out.push_back(fmt::format("invalid check type (\"{}\"), must be one of {}", check.type,
                              nomad ? "tcp, http, script" : "grpc, tcp, http, script"));
  if (needs_port(check) && service.port_label.empty() && check.port_label.empty())
    out.push_back(fmt::format("check requires a port but neither check nor service \"{}\" have a port", service.name));
  if (check.type == "http" && check.path.empty()) out.emplace_back("http type must have http path");
  if (check.type == "http" && check.path.contains("://")) out.emplace_back("http type must have relative http path");
  if (check.type == "script" && check.command.empty()) out.emplace_back("script type must have a valid script path");
  check_times(check, out);
  if (!is_one_of(check.initial_status, "", "passing", "warning", "critical"))
    out.push_back(
        fmt::format("invalid initial check state ({}), must be one of \"passing\", \"warning\", \"critical\" or empty",
                    check.initial_status));
  if (check.address_mode == "auto")
    out.emplace_back("invalid address_mode \"auto\" - auto only valid for services");
  else if (!is_one_of(check.address_mode, "", "host", "driver", "alloc", "alloc_ipv6"))
    out.push_back(fmt::format("invalid address_mode \"{}\"", check.address_mode));
  if (!is_one_of(check.on_update, "", "require_healthy", "ignore_warnings", "ignore"))
    out.push_back(fmt::format("on_update must be \"require_healthy\", \"ignore_warnings\", or \"ignore\"; got \"{}\"",
                              check.on_update));
  check_restarts(check, out);
  if (check.notes.size() > 255) out.emplace_back("notes must not be longer than 255 characters");
  if (nomad) check_of_nomad(check, out);
}

// Replaces each `${...}` with a placeholder so that the name can be validated. The client fills in the real values
// later.
std::string without_references(std::string name) {
  RE2::GlobalReplace(&name, R"(\$\{[^}]*\})", "x");
  return name;
}

void check_connect(const model::Service& service, Errors& out) {
  const auto* connect = service.connect.if_object();
  if (connect == nullptr) return;
  if (service.provider == "nomad") {
    out.emplace_back("Service with provider nomad cannot include Connect blocks");
    return;
  }
  const auto has = [&](const char* part) {
    const auto* found = connect->if_contains(part);
    return found != nullptr && !found->is_null();
  };
  const bool native = is_native(service);
  if ((native ? 1 : 0) + (has("SidecarService") ? 1 : 0) + (has("Gateway") ? 1 : 0) != 1)
    out.emplace_back("Consul Connect must be exclusively native, make use of a sidecar, or represent a Gateway");
  if (native && service.task_name.empty())
    out.push_back(fmt::format("Service {} is Connect Native and requires setting the task", service.name));
  if (native && service.port_label.empty())
    out.push_back(fmt::format("Service {} is Connect Native and requires setting the port", service.name));
}

void check_service(const model::Service& service, Errors& out) {
  static const RE2 name(R"((?i)[a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?)");
  if (!is_one_of(service.provider, "consul", "nomad"))
    out.push_back(fmt::format("Service provider must be \"consul\", or \"nomad\"; not \"{}\"", service.provider));
  if (!RE2::FullMatch(without_references(service.name), name))
    out.push_back(
        fmt::format("Service name must be valid per RFC 1123 and can contain only alphanumeric characters or "
                    "dashes and must be no longer than 63 characters: \"{}\"",
                    service.name));
  if (!is_one_of(service.address_mode, "", "auto", "host", "driver", "alloc", "alloc_ipv6"))
    out.push_back(fmt::format("Service address_mode must be \"auto\", \"host\", or \"driver\"; not \"{}\"",
                              service.address_mode));
  else if (!service.address.empty() && !is_one_of(service.address_mode, "", "auto"))
    out.emplace_back("Service address_mode must be \"auto\" if address is set");
  if (!is_one_of(service.on_update, "", "require_healthy", "ignore_warnings", "ignore"))
    out.push_back(
        fmt::format("Service on_update must be \"require_healthy\", \"ignore_warnings\", or \"ignore\"; not \"{}\"",
                    service.on_update));
  if (service.identity && service.identity->audience.empty())
    out.emplace_back("Service identity must provide at least one target aud value");
  if (!is_one_of(service.kind, "", "api-gateway", "ingress-gateway", "mesh-gateway", "terminating-gateway"))
    out.push_back(fmt::format("Service {} kind must be one of consul service kind or empty", service.name));
  if (service.only_serving && !service.connect.is_null())
    out.push_back(fmt::format(
        "Service {} cannot combine only_serving with connect, which needs the registration before the tasks start",
        service.name));
  check_connect(service, out);
  for (const model::ServiceCheck& check : service.checks) {
    Errors inner;
    check_check(check, service, inner);
    nest(out, fmt::format("Check {}", check.name), inner);
  }
}

// Returns the port labels that the networks define.
std::set<std::string> labels_of(const std::vector<model::NetworkResource>& networks) {
  std::set<std::string> out;
  for (const model::NetworkResource& network : networks)
    for (const auto* ports : {&network.reserved_ports, &network.dynamic_ports})
      for (const model::Port& port : *ports) out.insert(port.label);
  return out;
}

void check_place(const model::Service& service, const model::TaskGroup& group, const model::Task* task,
                 const std::set<std::string_view>& task_names, Errors& out) {
  if (task != nullptr && is_one_of(service.address_mode, "alloc", "alloc_ipv6"))
    out.push_back(fmt::format(
        "service \"{}\" cannot use address_mode=\"{}\", only services defined in a \"group\" block can use this mode",
        service.name, service.address_mode));
  if (task == nullptr && service.address_mode == "driver")
    out.push_back(
        fmt::format("service \"{}\" cannot use address_mode=\"driver\", only services defined in a \"task\" block can "
                    "use this mode",
                    service.name));
  if (task != nullptr && !service.connect.is_null())
    out.push_back(fmt::format(
        "service \"{}\" cannot have \"connect\" block, only services defined in a \"group\" block can", service.name));
  for (const model::ServiceCheck& check : service.checks) {
    if (task == nullptr && check.type == "script" && check.task_name.empty() && service.task_name.empty())
      out.push_back(fmt::format("Service [{}]->{} or Check {} must specify task parameter", group.name, service.name,
                                check.name));
    if (!check.task_name.empty() && !task_names.contains(check.task_name))
      out.push_back(fmt::format("Check {} invalid: refers to non-existent task {}", check.name, check.task_name));
  }
}

// Checks that the port labels used by a task's services exist. Group services are checked separately: their ports are
// resolved at runtime, so an unknown label causes only a warning.
void check_ports(const model::Task& task, const std::set<std::string>& of_group, Errors& out) {
  const std::set<std::string> own = task.resources ? labels_of(task.resources->networks) : std::set<std::string>{};
  for (const model::Service& service : task.services) {
    const auto check = [&](const std::string& label, const std::string& mode) {
      if (label.empty() || label.contains("${") || of_group.contains(label) || own.contains(label)) return;
      if (mode == "driver" && is_number(label)) return;
      out.push_back(fmt::format("port label \"{}\" referenced by services {} does not exist", label, service.name));
    };
    check(service.port_label, service.address_mode);
    for (const model::ServiceCheck& one : service.checks)
      if (one.port_label != service.port_label) check(one.port_label, one.address_mode);
  }
}

}  // namespace

void services(const model::TaskGroup& group, Errors& out) {
  std::set<std::string> providers;
  std::set<std::tuple<std::string, std::string, std::string>> seen;
  std::set<std::string_view> task_names;
  for (const model::Task& task : group.tasks) task_names.insert(task.name);
  const std::set<std::string> labels = labels_of(group.networks);
  const auto check_all = [&](const std::vector<model::Service>& all, const model::Task* task) {
    for (const model::Service& service : all) {
      providers.insert(service.provider);
      const std::string owner = task != nullptr ? task->name : "group";
      if (!seen.emplace(owner, service.name, service.port_label).second)
        out.push_back(fmt::format("Services are not unique: {}->{}{}{}", owner, service.name,
                                  service.port_label.empty() ? "" : ":", service.port_label));
      Errors inner;
      check_service(service, inner);
      check_place(service, group, task, task_names, inner);
      nest(out, fmt::format("Service {}", service.name), inner);
    }
  };
  check_all(group.services, nullptr);
  for (const model::Task& task : group.tasks) {
    check_all(task.services, &task);
    check_ports(task, labels, out);
  }
  if (providers.size() > 1)
    out.emplace_back("Multiple service providers used: task group services must use the same provider");
}

void service_warnings(const model::TaskGroup& group, Errors& out) {
  const std::set<std::string> labels = labels_of(group.networks);
  const auto is_unknown = [&](const std::string& label) {
    return !label.empty() && !label.contains("${") && !is_number(label) && !labels.contains(label);
  };
  for (const model::Service& service : group.services) {
    if (is_unknown(service.port_label))
      out.push_back(
          fmt::format("Service \"{}\" of group \"{}\" uses the port \"{}\", which the group's network does not define",
                      service.name, group.name, service.port_label));
    for (const model::ServiceCheck& check : service.checks)
      if (is_unknown(check.port_label))
        out.push_back(
            fmt::format("Check \"{}\" of service \"{}\" in group \"{}\" uses the port \"{}\", which the group's "
                        "network does not define",
                        check.name, service.name, group.name, check.port_label));
  }
}

}  // namespace core::jobspec::checks
