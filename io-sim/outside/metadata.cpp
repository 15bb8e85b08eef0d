#include "io-sim/outside/metadata.hpp"

#include <string>
#include <string_view>
#include <vector>

#include "io-sim/outside/web.hpp"
#include "io-sim/world.hpp"

namespace io_sim {
namespace {

constexpr const char* aws_session_token = "simulated-session";

struct MetadataValue {
  std::string_view cloud;
  std::string_view path;
  const char* attribute;   // a machine's attribute of this name replaces the usual value
  std::string_view usual;  // "NAME" and "IP" stand for the machine's
};
constexpr MetadataValue metadata_values[] = {
    {"aws", "/latest/meta-data/ami-id", "platform.aws.ami-id", "ami-0123456789abcdef0"},
    {"aws", "/latest/meta-data/instance-id", "unique.platform.aws.instance-id", "NAME"},
    {"aws", "/latest/meta-data/instance-life-cycle", "platform.aws.instance-life-cycle", "on-demand"},
    {"aws", "/latest/meta-data/instance-type", "platform.aws.instance-type", "m5.large"},
    {"aws", "/latest/meta-data/hostname", "unique.platform.aws.hostname", "NAME"},
    {"aws", "/latest/meta-data/local-ipv4", "unique.platform.aws.local-ipv4", "IP"},
    {"aws", "/latest/meta-data/placement/availability-zone", "platform.aws.placement.availability-zone", "us-east-1a"},
    {"azure", "/metadata/instance/compute/vmId", "unique.platform.azure.id", "NAME"},
    {"azure", "/metadata/instance/compute/location", "platform.azure.location", "eastus"},
    {"azure", "/metadata/instance/compute/vmSize", "platform.azure.vm-size", "Standard_D2s_v5"},
    {"digitalocean", "/metadata/v1/id", "unique.platform.digitalocean.id", "NAME"},
    {"digitalocean", "/metadata/v1/region", "platform.digitalocean.region", "nyc3"},
    {"gce", "/computeMetadata/v1/instance/id", "unique.platform.gce.id", "NAME"},
    {"gce", "/computeMetadata/v1/instance/machine-type", "platform.gce.machine-type",
     "projects/1/machineTypes/e2-medium"},
    {"gce", "/computeMetadata/v1/instance/zone", "platform.gce.zone", "projects/1/zones/us-central1-a"},
};

bool is_permitted(const std::string& cloud, const core::world::CallHttp& call) {
  const auto has = [&](const char* name, const char* value) {
    const auto found = call.headers.find(name);
    return found != call.headers.end() && found->second == std::vector<std::string>{value};
  };
  if (cloud == "aws") return has("X-aws-ec2-metadata-token", aws_session_token);
  if (cloud == "azure") return has("Metadata", "true");
  return cloud != "gce" || has("Metadata-Flavor", "Google");
}

Page metadata_page(const World& all, NodeId node, const core::world::CallHttp& call) {
  const Machinery& machine = all.host(node).machinery();
  const std::string target = host_and_target(call.url).second;
  const std::string path = target.substr(0, target.find('?'));
  if (machine.cloud == "aws" && call.method == "PUT" && path == "/latest/api/token") return {200, aws_session_token};
  if (!is_permitted(machine.cloud, call)) return {401, ""};
  for (const MetadataValue& value : metadata_values) {
    if (value.cloud != machine.cloud || value.path != path) continue;
    const std::string usual = value.usual == "NAME" ? all.name(node)
                              : value.usual == "IP" ? all.address(node, 0).ip_text()
                                                    : std::string(value.usual);
    return {200, machine.attribute(value.attribute, usual)};
  }
  return {404, ""};
}

}  // namespace

bool call_metadata(AgentLink& link, const core::world::CallHttp& call) {
  if (!call.url.starts_with("http://169.254.169.254/")) return false;
  World& all = link.world();
  ++all.metadata_requests[link.node()];
  if (all.host(link.node()).machinery().cloud.empty()) return false;
  link.call(
      http_call(link, Service("metadata"), call, [token = call.token, page = metadata_page(all, link.node(), call)] {
        return core::world::HttpAnswered{.token = token, .status = page.status, .body = page.body};
      }));
  return true;
}

}  // namespace io_sim
