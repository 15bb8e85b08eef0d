// Routes an agent's HTTP requests and TCP connections. Each HTTP service is a function listed in web.cpp.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <utility>

#include "core/world/calls.hpp"
#include "io-sim/host/agent_link.hpp"

namespace io_sim {

void call_http(AgentLink& link, const core::world::CallHttp& call);
void connect_tcp(AgentLink& link, const core::world::ConnectTcp& call);

// Each service returns false if it does not handle the URL.
bool call_consul(AgentLink& link, const core::world::CallHttp& call);
bool call_vault(AgentLink& link, const core::world::CallHttp& call);

/// Simulates the `consul` command, which calls the local Consul agent.
void run_consul(AgentLink& link, const core::world::RunProgram& program);

/// Builds a call with the usual latency that is subject to the service's faults.
OutsideCall http_call(const AgentLink& link, std::optional<Service> service, const core::world::CallHttp& call,
                      std::function<core::world::HttpAnswered()> serve);

/// Splits "http://10.0.0.5:8080/health" into "10.0.0.5:8080" and "/health".
std::pair<std::string, std::string> host_and_target(const std::string& url);
/// Whether this machine can reach a healthy task at `address`.
bool is_healthy_at(const AgentLink& link, const std::string& address);

/// The response for a URL, such as an identity provider's keys or a cloud's instance list.
struct Page {
  std::uint16_t status = 200;
  std::string body;
  std::map<std::string, std::string> headers{};  // names in lower case
};

}  // namespace io_sim
