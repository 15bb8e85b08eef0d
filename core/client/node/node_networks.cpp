#include "core/client/node/node_networks.hpp"

#include <algorithm>

#include "core/base/subnet.hpp"

namespace core::client {
namespace {

constexpr std::uint32_t assumed_mbits = 1000;  // used if an interface does not report its speed
constexpr std::string_view default_alias = "default";

bool is_link_local(std::string_view ip) { return ip.starts_with("fe80:") || ip.starts_with("169.254."); }

// Returns the interface's addresses without prefix lengths. Link-local addresses are not routable, so they are returned
// only if the interface has no others.
std::vector<std::string> ips_of(const world::NetworkInterface& interface) {
  std::vector<std::string> ips;
  for (const std::string& address : interface.addresses) ips.push_back(address.substr(0, address.find('/')));
  if (!std::all_of(ips.begin(), ips.end(), is_link_local)) std::erase_if(ips, is_link_local);
  return ips;
}

std::optional<Address> address_of(const std::string& ip) {
  return Address::parse(ip.find(':') == std::string::npos ? ip : '[' + ip + ']', 0);
}

class Networks {
 public:
  Networks(model::Node& node, const Config& config) : node_(node), config_(config) {}

  void add(const world::NetworkInterface& interface, bool is_default) {
    const auto mbits = static_cast<std::int32_t>(config_.network_speed > 0   ? config_.network_speed
                                                 : interface.speed_mbits > 0 ? interface.speed_mbits
                                                                             : assumed_mbits);
    model::NodeNetwork network{.mode = "host",
                               .device = interface.device,
                               .mac_address = interface.mac_address,
                               .speed = mbits,
                               .addresses = {}};
    std::vector<std::string> ips = ips_of(interface);
    if (const std::string& family = config_.placement.preferred_address_family; !family.empty())
      std::ranges::stable_partition(ips, [&](const std::string& ip) { return ip.contains(':') == (family == "ipv6"); });
    for (const std::string& ip : ips) {
      if (is_default) {
        const auto named = config_.host_networks.find(std::string(default_alias));
        add_address(network, ip, std::string(default_alias),
                    named != config_.host_networks.end() ? named->second.reserved_ports : "");
        add_main(interface, ip, mbits);
      }
      for (const auto& [name, wanted] : config_.host_networks) {
        const auto address = address_of(ip);
        const bool fits = (wanted.interface.empty() || wanted.interface == interface.device) &&
                          (wanted.cidr.empty() || (address && is_in_cidrs(wanted.cidr, *address)));
        if (fits && !(is_default && name == default_alias)) add_address(network, ip, name, wanted.reserved_ports);
      }
    }
    if (is_default && !ips.empty()) node_.attributes["unique.network.ip-address"] = ips.front();
    if (is_default || !network.addresses.empty()) node_.node_resources.node_networks.push_back(std::move(network));
  }

 private:
  static void add_address(model::NodeNetwork& network, const std::string& ip, std::string alias,
                          std::string reserved_ports) {
    network.addresses.push_back({.family = ip.find(':') == std::string::npos ? "ipv4" : "ipv6",
                                 .alias = std::move(alias),
                                 .address = ip,
                                 .reserved_ports = std::move(reserved_ports),
                                 .gateway = {}});
  }

  void add_main(const world::NetworkInterface& interface, const std::string& ip, std::int32_t mbits) {
    model::NetworkResource network;
    network.mode = "host";
    network.device = interface.device;
    network.ip = ip;
    network.cidr = ip + (ip.find(':') == std::string::npos ? "/32" : "/128");
    network.mbits = mbits;
    node_.node_resources.networks.push_back(std::move(network));
  }

  model::Node& node_;
  const Config& config_;
};

}  // namespace

bool is_in_cidrs(std::string_view cidrs, const Address& ip) {
  while (!cidrs.empty()) {
    const std::size_t comma = std::min(cidrs.find(','), cidrs.size());
    std::string_view one = cidrs.substr(0, comma);
    while (one.starts_with(' ')) one.remove_prefix(1);
    while (one.ends_with(' ')) one.remove_suffix(1);
    if (const auto subnet = base::Subnet::parse(one); subnet && subnet->contains(ip)) return true;
    cidrs.remove_prefix(std::min(comma + 1, cidrs.size()));
  }
  return false;
}

void set_networks(model::Node& node, const Config& config, const world::HostFingerprinted& host) {
  const std::string& main = config.network_interface.empty() ? host.default_interface : config.network_interface;
  model::NodeResources& has = node.node_resources;
  const auto is_of_host = [](const auto& network) { return network.mode == "host"; };
  std::erase_if(has.networks, is_of_host);
  std::erase_if(has.node_networks, is_of_host);
  Networks networks(node, config);
  for (const world::NetworkInterface& interface : host.interfaces) networks.add(interface, interface.device == main);
  std::ranges::stable_partition(has.networks, is_of_host);
  std::ranges::stable_partition(has.node_networks, is_of_host);
}

}  // namespace core::client
