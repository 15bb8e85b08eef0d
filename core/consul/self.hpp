// Converts the Consul agent's `/v1/agent/self` response to node attributes.
#pragma once

#include <map>
#include <string>
#include <string_view>

namespace core::consul {

/// Returns attributes such as "consul.version", "consul.datacenter" and "unique.consul.name", or none if `self` is
/// invalid. If `by_tls` is set, "consul.grpc" is Consul's gRPC TLS port.
std::map<std::string, std::string> attributes_of(std::string_view self, bool by_tls = false);
/// Returns the newest Envoy version that Consul supports, such as "1.33.2", or "" if `self` lists none.
std::string envoy_version_of(std::string_view self);

}  // namespace core::consul
