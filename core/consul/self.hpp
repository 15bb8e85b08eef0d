// What Consul's agent says of itself, as attributes of a node.
#pragma once

#include <map>
#include <string>
#include <string_view>

namespace core::consul {

/// Of an answer of `/v1/agent/self`: "consul.version", "consul.datacenter", "unique.consul.name" and so on. Empty when
/// it is none. An agent that reaches Consul by TLS has its proxies use the gRPC port with TLS, too.
std::map<std::string, std::string> attributes_of(std::string_view self, bool by_tls = false);
/// Of the same answer: the newest version of Envoy that it works with, "1.33.2". Empty: it names none.
std::string envoy_version_of(std::string_view self);

}  // namespace core::consul
