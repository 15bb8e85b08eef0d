#include "core/client/services/services.hpp"

#include <algorithm>

#include <fmt/format.h>

#include "core/client/services/check_address.hpp"
#include "core/client/task/interpolation.hpp"
#include "core/model/serving.hpp"

namespace core::client {
namespace {

std::string address_of_node(const model::Node& node) {
  const auto found = node.attributes.find("unique.network.ip-address");
  return found == node.attributes.end() ? "" : found->second;
}

}  // namespace

void add_instances(const TaskPlace& place, const std::vector<model::Service>& services, std::string_view workload,
                   std::vector<model::ServiceInstance>& out) {
  const auto is_ours = [](const model::Service& service) { return service.provider == "nomad"; };
  if (std::ranges::none_of(services, is_ours)) return;
  const TaskEnv env(place);
  const bool canary = place.alloc.deployment_status && place.alloc.deployment_status->canary;
  for (const model::Service& written : services) {
    if (!is_ours(written)) continue;
    const model::Service service = interpolated(env, written);
    auto reached = service_address(place, service.address, service.address_mode, service.port_label);
    // Skip a service that has no address for its address mode, because a fallback address would be wrong.
    if (!reached || (reached->host.empty() && service.address_mode.starts_with("alloc"))) continue;
    out.push_back({.id = instance_id(place.alloc, workload, service),
                   .name = service.name,
                   .tags = canary && !service.canary_tags.empty() ? service.canary_tags : service.tags,
                   .address = reached->host.empty() ? address_of_node(place.node) : reached->host,
                   .port = reached->port});
    const auto listing = service.only_serving ? model::listing_of(place.alloc, out.back()) : model::Listing::listed;
    out.back().last_resort = listing == model::Listing::last_resort;
    if (listing == model::Listing::unlisted) out.pop_back();
  }
}

std::string instance_id(const model::Allocation& alloc, std::string_view workload, const model::Service& service) {
  return fmt::format("_nomad-task-{}-{}-{}-{}", alloc.id, workload, service.name, service.port_label);
}

}  // namespace core::client
