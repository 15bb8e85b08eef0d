// Builds an allocation's Consul service registrations and the checks that the client runs for them.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/client/services/check.hpp"
#include "core/client/services/consul_tokens.hpp"
#include "core/client/services/script_checks.hpp"
#include "core/client/task/task_env.hpp"
#include "core/consul/registration.hpp"
#include "core/model/allocation.hpp"

namespace core::client {

struct ConsulCheck {
  WatchedCheck watched;
  std::optional<Check> direct{};  // the equivalent check for a client without Consul; unset for scripts
};

struct ConsulOffer {
  std::vector<consul::Registration> services;
  std::vector<ScriptChecks::Script> scripts;
  std::vector<ConsulCheck> checks;  // includes checks that could not be registered, which never get a status
  std::map<std::string, ConsulLoginKey> logins;  // by service ID, for services that have their own token
  /// Errors for services and checks that could not be registered, such as "service \"web\": invalid port ...".
  std::vector<std::string> errors;
};

/// Returns the prefix of the IDs of all the allocation's services.
std::string consul_service_prefix(const std::string& alloc_id);
/// Returns the service's ID in Consul. `workload` is the task name or "group-NAME". `service` must be interpolated.
std::string consul_service_id(const std::string& alloc_id, std::string_view workload, const model::Service& service);

/// Adds the Consul services in `services` to `out`. `workload` is the task name or "group-NAME". `mark` is stored in
/// their meta to identify this client.
void add_consul_services(const TaskPlace& place, const std::vector<model::Service>& services, std::string_view workload,
                         const std::string& mark, ConsulOffer& out);

}  // namespace core::client
