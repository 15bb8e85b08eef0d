// The services that an allocation registers with Consul, and those of their checks that this client runs itself.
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
  std::optional<Check> direct{};  // how a client without a Consul asks the same; nothing for a script
};

struct ConsulOffer {
  std::vector<consul::Registration> services;
  std::vector<ScriptChecks::Script> scripts;
  std::vector<ConsulCheck> checks;               // also those that are left out: they never get a status
  std::map<std::string, ConsulLoginKey> logins;  // by the ID of each service that is registered with its own token
  /// Why some are left out: "service \"web\": invalid port ...".
  std::vector<std::string> errors;
};

/// `workload` is as below, and `service` is interpolated.
std::string consul_service_id(const std::string& alloc_id, std::string_view workload, const model::Service& service);

/// Adds those of `services` to `out`. `workload` is the task that offers them, or "group-NAME"; `mark` says in their
/// meta whose they are.
void add_consul_services(const TaskPlace& place, const std::vector<model::Service>& services, std::string_view workload,
                         const std::string& mark, ConsulOffer& out);

}  // namespace core::client
