// The host names that a job asks for with the service tag `ingress.host=NAME`.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/model/job.hpp"

namespace core::server::ingress {

/// Returns what follows "ingress.host=" in lower case, or nullopt for another tag. It may be no host name.
std::optional<std::string> host_in_tag(std::string_view tag);
/// True for a DNS name that a CA can certify. Only such text reaches the proxy and the ACME client.
bool is_host_name(std::string_view name);

struct DeclaredHost {
  std::string name;
  std::string service;
  std::string_view defect;  // why it cannot be routed; empty if it can
};
std::vector<DeclaredHost> declared_hosts(const model::Job& job);

}  // namespace core::server::ingress
