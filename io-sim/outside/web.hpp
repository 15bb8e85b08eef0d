// Who answers an agent's HTTP requests and TCP connections. Each HTTP service is a function with a row in web.cpp.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>

#include "core/world/calls.hpp"
#include "io-sim/host/agent_link.hpp"

namespace io_sim {

void call_http(AgentLink& link, const core::world::CallHttp& call);
void connect_tcp(AgentLink& link, const core::world::ConnectTcp& call);

// The services. False: the URL is not theirs.
bool call_consul(AgentLink& link, const core::world::CallHttp& call);
bool call_vault(AgentLink& link, const core::world::CallHttp& call);

/// For them: the call takes the usual time and meets the service's troubles.
OutsideCall http_call(const AgentLink& link, std::optional<Service> service, const core::world::CallHttp& call,
                      std::function<core::world::HttpAnswered()> serve);

/// What a site has at a URL: the keys of an identity provider, the machines of a cloud.
struct Page {
  std::uint16_t status = 200;
  std::string body;
};

}  // namespace io_sim
