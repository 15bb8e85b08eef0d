// Fuzzes the servers' Consul job mutations with JSON jobs, and the parser for Consul's agent information.
#include <cstddef>
#include <cstdint>
#include <string_view>

#include "core/base/check.hpp"
#include "core/consul/self.hpp"
#include "core/jobspec/connect.hpp"
#include "core/jobspec/consul.hpp"
#include "core/jobspec/jobspec.hpp"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using namespace core;
  const std::string_view text(reinterpret_cast<const char*>(data), size);
  consul::attributes_of(text, true);
  check(consul::envoy_version_of(text).find_first_of("/:@$ ") == std::string::npos, "a version names no other image");

  auto job = jobspec::parse_api_json(text);
  if (!job) return 0;
  const model::WorkloadIdentity identity{.audience = {"consul.io"}};
  jobspec::canonicalize(*job);
  jobspec::add_proxies(*job);
  jobspec::add_consul_identities(*job, {identity, identity});
  jobspec::add_implied_constraints(*job);
  if (!jobspec::validate(*job).errors.empty()) return 0;
  for (const model::TaskGroup& group : job->task_groups)
    for (const model::Service& service : group.services) {
      const auto connect = model::connect_of(service);
      if (connect && connect->sidecar_service)
        check(!group.networks.empty() && !group.networks.front().dynamic_ports.empty(), "a valid sidecar has a port");
    }
  return 0;
}
