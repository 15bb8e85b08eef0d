// Consul beside this client: the services of its allocations there, and what it has to do for their checks.
#pragma once

#include <map>
#include <set>
#include <string>

#include "core/client/services/restarts.hpp"
#include "core/client/services/script_checks.hpp"
#include "core/consul/consul.hpp"

namespace core::client {

struct ConsulSide {
  consul::Consul consul;
  ScriptChecks scripts;
  Restarts restarts;
  std::set<std::string> changed;              // allocations that may offer something else than before
  std::map<std::string, std::string> errors;  // by allocation: told once
};

}  // namespace core::client
