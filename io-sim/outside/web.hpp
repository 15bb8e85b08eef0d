// Who answers an agent's HTTP requests and TCP connections. Each HTTP service is a function with a row in web.cpp.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <utility>

#include "core/world/calls.hpp"
#include "io-sim/host/agent_link.hpp"

namespace io_sim {

void call_http(AgentLink& link, const core::world::CallHttp& call);
void connect_tcp(AgentLink& link, const core::world::ConnectTcp& call);

// The services. False: the URL is not theirs.
bool call_consul(AgentLink& link, const core::world::CallHttp& call);
bool call_vault(AgentLink& link, const core::world::CallHttp& call);

/// The program `consul`, which asks the Consul of its machine.
void run_consul(AgentLink& link, const core::world::RunProgram& program);

/// For them: the call takes the usual time and meets the service's troubles.
OutsideCall http_call(const AgentLink& link, std::optional<Service> service, const core::world::CallHttp& call,
                      std::function<core::world::HttpAnswered()> serve);

/// Of "http://10.0.0.5:8080/health": "10.0.0.5:8080" and "/health".
std::pair<std::string, std::string> host_and_target(const std::string& url);
/// Whether a healthy task listens there, as seen from this machine.
bool is_healthy_at(const AgentLink& link, const std::string& address);

/// What a site has at a URL: the keys of an identity provider, the machines of a cloud.
struct Page {
  std::uint16_t status = 200;
  std::string body;
};

}  // namespace io_sim
