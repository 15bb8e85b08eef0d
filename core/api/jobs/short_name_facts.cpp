#include "core/api/jobs/short_name_facts.hpp"

#include <algorithm>

#include "core/model/host_ports.hpp"

namespace core::api {
namespace {

bool names_own_address(const model::TaskGroup& group) {
  const auto has_address = [](const auto& owner) {
    return std::ranges::any_of(owner.services, [](const model::Service& one) { return !one.address.empty(); });
  };
  return has_address(group) || std::ranges::any_of(group.tasks, has_address);
}

}  // namespace

void add_short_name_facts(const model::Allocation& alloc, const model::ServiceInstance& instance,
                          boost::json::object& row) {
  const model::TaskGroup* const group = alloc.job != nullptr ? alloc.job->find_group(alloc.task_group) : nullptr;
  if (group == nullptr) return;
  const bool is_of_host = std::ranges::count(model::host_ports_of(alloc.allocated_resources), instance.address,
                                             &model::HostPort::address) > 0;
  if (!is_of_host && names_own_address(*group)) return;
  const auto& ports = alloc.allocated_resources.shared.ports;
  const auto port = std::ranges::find_if(ports, [&](const model::AllocatedPort& one) {
    return is_of_host ? one.value == instance.port && one.host_ip == instance.address
                      : (one.to > 0 ? one.to : one.value) == instance.port;
  });
  // An operator's own CNI network may well be routed, and need not map ports.
  if (!is_of_host && !group->networks.empty() && group->networks.front().mode.starts_with("cni/")) return;
  if (!is_of_host) row["Via"] = port != ports.end() ? port->host_ip + ':' + std::to_string(port->value) : "";
  if (port == ports.end()) return;
  boost::json::array& usual = row["UsualPorts"].emplace_array();
  if (port->to > 0) usual.emplace_back(port->to);
  for (const model::NetworkResource& network : group->networks)
    if (port->to != port->value && std::ranges::count(network.reserved_ports, port->label, &model::Port::label) > 0)
      usual.emplace_back(port->value);
}

boost::json::array without_serving_instance(const state::State& state, const std::string& namespace_,
                                            const std::string& name) {
  boost::json::array out;
  state.allocs_of_service(namespace_, name, [&](const state::Ref<model::Allocation>& alloc) {
    if (alloc->lists_services()) out.emplace_back(boost::json::object{{"Fallback", 3}});
    return out.empty();
  });
  return out;
}

}  // namespace core::api
