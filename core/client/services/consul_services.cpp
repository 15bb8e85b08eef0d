#include "core/client/services/consul_services.hpp"

#include <algorithm>
#include <charconv>

#include <fmt/format.h>

#include "core/client/services/check_address.hpp"
#include "core/client/services/consul_proxies.hpp"
#include "core/client/task/interpolation.hpp"
#include "core/consul/registry.hpp"

namespace core::client {
namespace {

constexpr Duration report_delay = 31s;  // extra time after the interval for a script's result to arrive

struct Offering {
  const TaskPlace& place;
  std::string task;               // empty for a group service
  const model::Service& service;  // interpolated
  consul::Registration& registration;
  ConsulOffer& out;
};

// Returns the task that runs a script check: the one named by the check or service, or else the service's own task.
std::string task_of(const Offering& at, const model::ServiceCheck& check) {
  if (!check.task_name.empty()) return check.task_name;
  return at.service.task_name.empty() ? at.task : at.service.task_name;
}

std::string error_of(const Offering& at, const model::ServiceCheck& check, const std::string& why) {
  return fmt::format("check \"{}\" of service \"{}\": {}", check.name, at.registration.name, why);
}

// Sets the check's target. Fails if the address cannot be resolved.
std::expected<void, std::string> set_target(const Offering& at, const model::ServiceCheck& check, consul::Check& to) {
  const auto where = check_address(at.place, at.service, check);
  if (!where) return std::unexpected(where.error());
  if (where->port == 0) return std::unexpected(fmt::format("{} checks require an address", check.type));
  const std::string host_port = where->host.empty() ? fmt::format(":{}", where->port) : where->text();
  if (check.type == "http") {
    to.http = fmt::format("{}://{}{}{}", check.protocol.empty() ? "http" : check.protocol, host_port,
                          check.path.starts_with('/') ? "" : "/", check.path);
    to.method = check.method;
    to.body = check.body;
    to.header = check.header;
  } else if (check.type == "grpc") {
    to.grpc = fmt::format("{}/{}", host_port, check.grpc_service);
    to.grpc_use_tls = check.grpc_use_tls;
  } else {
    to.tcp = host_port;
  }
  return {};
}

void add_script(const Offering& at, const model::ServiceCheck& check, const consul::Check& made) {
  ScriptChecks::Script script{
      .check_id = made.id, .service_id = at.registration.id, .program = {}, .interval = check.interval};
  script.program.inside = world::TaskKey{at.place.alloc.id, task_of(at, check)};
  script.program.argv = check.args;  // ConsulSync interpolates these on each run
  script.program.argv.insert(script.program.argv.begin(), check.command);
  script.program.timeout = check.timeout;
  at.out.scripts.push_back(std::move(script));
}

// True if the check sets `expose` but the group has no proxy task. Jobs stored by earlier releases can have such
// checks.
bool asks_missing_proxy(const Offering& at, const model::ServiceCheck& check) {
  return check.expose && std::ranges::none_of(at.place.group.tasks, model::is_proxy);
}

WatchedCheck watched_of(const Offering& at, const model::ServiceCheck& check, std::string id) {
  return {.id = std::move(id),
          .name = check.name,
          .service = at.registration.name,
          .owner = at.task,
          .subject = at.task.empty() ? task_of(at, check) : at.task,
          .on_update = asks_missing_proxy(at, check) ? "ignore" : check.on_update,
          .interval = check.interval,
          .restart = check.check_restart,
          .is_in_consul = true,
          .lag = check.interval + check.timeout,
          .starts_passing = check.initial_status == "passing" || check.initial_status == "warning"};
}

void leave_out(const Offering& at, const model::ServiceCheck& check) {
  if (asks_missing_proxy(at, check)) return;
  at.out.checks.push_back({watched_of(at, check, fmt::format("{} {}", at.registration.id, check.name))});
}

// Converts a Consul check to a check that the client runs itself. A gRPC check becomes a TCP connection check.
Check direct_check(const consul::Check& check) {
  const auto with_host = [](std::string text, std::size_t at) {
    if (text.compare(at, 1, ":") == 0) text.insert(at, "127.0.0.1");
    return text;
  };
  Check out{.stub = {.id = check.id, .check = check.name},
            .question =
                world::ConnectTcp{.address = with_host(
                                      check.grpc.empty() ? check.tcp : check.grpc.substr(0, check.grpc.find('/')), 0)},
            .interval = std::max<Duration>(check.interval, 1s),
            .timeout = std::max<Duration>(check.timeout, 1s)};
  if (check.http.empty()) return out;
  out.question = world::CallHttp{.method = check.method.empty() ? "GET" : check.method,
                                 .url = with_host(check.http, check.http.find("://") + 3),
                                 .headers = check.header,
                                 .body = check.body,
                                 .tls = {.server_name = check.tls_server_name, .skip_verify = check.tls_skip_verify},
                                 .answer_limit = 1};
  return out;
}

void add_check(const Offering& at, const model::ServiceCheck& check) {
  consul::Check made;
  made.name = check.name;
  made.timeout = check.timeout;
  made.status = check.initial_status;
  made.notes = check.notes;
  made.success_before_passing = check.success_before_passing;
  made.failures_before_warning = check.failures_before_warning;
  made.failures_before_critical = check.failures_before_critical;
  if (check.type == "script") {
    made.ttl = check.interval + report_delay;
    made.timeout = {};
  } else {
    made.interval = check.interval;
    made.tls_server_name = check.tls_server_name;
    made.tls_skip_verify = check.tls_skip_verify;
    if (const auto set = set_target(at, check, made); !set) {
      at.out.errors.push_back(error_of(at, check, set.error()));
      return leave_out(at, check);
    }
  }
  made.id = consul::check_id(at.registration.id, made);
  at.out.checks.push_back({watched_of(at, check, made.id)});
  if (check.type == "script")
    add_script(at, check, made);
  else
    at.out.checks.back().direct = direct_check(made);
  at.registration.checks.push_back(std::move(made));
}

// Watches the sidecar's listener check. Its alias check is not watched, because it only mirrors the service's checks,
// which have their own `on_update` settings.
void watch_sidecar(const Offering& at, const consul::Check& listens) {
  model::ServiceCheck check;
  check.name = listens.name;
  check.interval = listens.interval;
  check.on_update = "require_healthy";
  WatchedCheck watched = watched_of(at, check, listens.id);
  watched.service += consul::sidecar_suffix;
  at.out.checks.push_back({std::move(watched), direct_check(listens)});
}

// A task service without a port has no address in the group network, so Consul lists it with the node's address.
bool has_address_of_node(const TaskPlace& place, const model::Service& service, const ReachedAt& where) {
  const auto& networks = place.alloc.allocated_resources.shared.networks;
  return !place.task.name.empty() && service.port_label.empty() && service.address.empty() && networks.size() == 1 &&
         networks.front().ip == where.host;
}

std::map<std::string, std::string> meta_of(const model::Service& service, bool canary, const std::string& mark) {
  std::map<std::string, std::string> out = canary && !service.canary_meta.empty() ? service.canary_meta : service.meta;
  out["external-source"] = "nomad";
  out[consul::Registry::mark_key] = mark;
  return out;
}

// Parses "10.0.0.5", "10.0.0.5:80", "[fd00::1]:80" or "lb.example.com:443". The port defaults to the service's port.
consul::Address tagged_address(const std::string& text, std::int32_t port) {
  const auto parsed = base::Address::parse(text, static_cast<std::uint16_t>(port));
  if (parsed) return {parsed->ip_text(), parsed->port};
  const std::size_t colon = text.find(':');
  if (colon == std::string::npos) return {text, port};
  std::uint16_t named = 0;
  const char* const end = text.data() + text.size();
  const auto read = std::from_chars(text.data() + colon + 1, end, named);
  if (read.ec != std::errc{} || read.ptr != end) return {text, port};
  return {text.substr(0, colon), named};
}

}  // namespace

std::string consul_service_prefix(const std::string& alloc_id) { return "_nomad-task-" + alloc_id + '-'; }

std::string consul_service_id(const std::string& alloc_id, std::string_view workload, const model::Service& service) {
  return fmt::format("{}{}-{}-{}", consul_service_prefix(alloc_id), workload, service.name, service.port_label);
}

void add_consul_services(const TaskPlace& place, const std::vector<model::Service>& services, std::string_view workload,
                         const std::string& mark, ConsulOffer& out) {
  const auto is_ours = [](const model::Service& service) { return service.provider != "nomad"; };
  if (std::ranges::none_of(services, is_ours)) return;
  const TaskEnv env(place);
  const bool canary = place.alloc.deployment_status && place.alloc.deployment_status->canary;
  for (const model::Service& written : services) {
    if (!is_ours(written)) continue;
    const model::Service service = interpolated(env, written);
    consul::Registration made;
    made.name = service.name;
    made.id = consul_service_id(place.alloc.id, workload, service);
    const Offering offering{place, place.task.name, service, made, out};
    const auto give_up = [&](const std::string& why) {
      out.errors.push_back(fmt::format("service \"{}\": {}", made.name, why));
      for (const model::ServiceCheck& check : service.checks) leave_out(offering, check);
    };
    const auto where = service_address(place, service.address, service.address_mode, service.port_label);
    if (!where) {
      give_up(where.error());
      continue;
    }
    if (!has_address_of_node(place, service, *where)) made.address = where->host;
    made.port = where->port;
    made.tags = canary && !service.canary_tags.empty() ? service.canary_tags : service.tags;
    made.meta = meta_of(service, canary, mark);
    for (const auto& [name, address] : service.tagged_addresses)
      made.tagged_addresses[name] = tagged_address(address, made.port);
    if (service.weights) {
      made.weight_passing = service.weights->passing;
      made.weight_warning = service.weights->warning;
    }
    made.enable_tag_override = service.enable_tag_override;
    made.kind = service.kind;
    const auto listens = add_connect(place, env, written, made);
    if (!listens) {
      give_up(listens.error());
      continue;
    }
    if (*listens) watch_sidecar(offering, **listens);
    if (model::logs_in(written)) out.logins.emplace(made.id, login_key(place.alloc.id, written));
    for (const model::ServiceCheck& check : service.checks) add_check(offering, check);
    out.services.push_back(std::move(made));
  }
}

}  // namespace core::client
