#include "core/client/task/connect_env.hpp"

#include <algorithm>
#include <cctype>

#include <fmt/format.h>

#include "core/consul/registration.hpp"

namespace core::client {

std::string name_for_shells(std::string name) {
  std::ranges::replace_if(name, [](unsigned char c) { return std::isalnum(c) == 0 && c != '.'; }, '_');
  return name;
}

// This function runs each time a task environment is built, so it reads the upstreams directly instead of decoding the
// whole Connect block.
void add_upstream_variables(const model::TaskGroup& group, Variables& variables) {
  for (const model::Service& service : group.services) {
    if (service.connect.is_null()) continue;
    boost::system::error_code missing;
    const auto* const upstreams = service.connect.find_pointer("/SidecarService/Proxy/Upstreams", missing);
    if (upstreams == nullptr || !upstreams->is_array()) continue;
    for (const boost::json::value& upstream : upstreams->get_array()) {
      if (!upstream.is_object()) continue;
      const std::string written = consul::text_in(upstream.get_object(), "DestinationName");
      const std::string port = std::to_string(consul::number_in(upstream.get_object(), "LocalBindPort"));
      for (const std::string& name : {written, name_for_shells(written)}) {
        variables["NOMAD_UPSTREAM_IP_" + name] = "127.0.0.1";
        variables["NOMAD_UPSTREAM_PORT_" + name] = port;
        variables["NOMAD_UPSTREAM_ADDR_" + name] = "127.0.0.1:" + port;
      }
    }
  }
}

void add_envoy_version(const Variables& provided, Variables& node_values) {
  const auto version = provided.find(envoy_version_variable);
  if (version == provided.end()) return;
  const std::string reference = fmt::format("${{{}}}", envoy_version_variable);
  for (auto& [name, value] : node_values)
    if (const std::size_t at = value.find(reference); at != std::string::npos)
      value.replace(at, reference.size(), version->second);
}

}  // namespace core::client
