#include "core/client/node/node_networks.hpp"

#include <algorithm>
#include <tuple>

#include "core/base/subnet.hpp"

namespace core::client {
namespace {

constexpr std::uint32_t assumed_mbits = 1000;  // used if an interface does not report its speed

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

// The interface of the default host network. Without a default route, it is that of the advertised address, or of the
// only private network.
std::string main_device(const Config& config, const world::HostFingerprinted& host,
                        const std::vector<base::HostAddress>& outer) {
  if (!config.network_interface.empty()) return config.network_interface;
  if (const auto only = only_address(config)) {
    for (const world::NetworkInterface& interface : host.interfaces)
      if (std::ranges::count(ips_of(interface), only->ip_text()) > 0) return interface.device;
    return "";
  }
  if (!host.default_interface.empty()) return host.default_interface;
  const std::string advertised = Address::parse(config.http_address, 0).value_or(Address{}).ip;
  for (const base::HostAddress& one : outer)
    if (one.address.ip == advertised) return one.device;
  const auto best = base::cluster_candidates(outer, "");
  return best.size() == 1 && base::is_private_address(best.front().address) ? best.front().device : "";
}

// The public addresses of one interface. A host without a public IPv4 address is reached from outside, if at all,
// through NAT, so its address on the default route stands in, or else its main one.
std::vector<base::HostAddress> public_addresses(std::vector<base::HostAddress> outer, const std::string& default_device,
                                                const std::string& main, const std::optional<Address>& only) {
  if (outer.empty()) return {};
  const base::HostAddress best = std::ranges::min(outer, {}, [&](const base::HostAddress& one) {
    const bool is_ipv4 = one.address.ip.size() == 4;
    const bool is_public = base::is_public(one.address);
    return std::tuple(!(is_public && is_ipv4), one.device != default_device, one.device != main, !is_ipv4,
                      one.address != only, !is_public);
  });
  std::erase_if(outer, [&](const base::HostAddress& one) {
    return one.device != best.device || (one.address != best.address && !base::is_public(one.address));
  });
  return outer;
}

class Networks {
 public:
  Networks(model::Node& node, const Config& config, const world::HostFingerprinted& host)
      : node_(node), config_(config), only_(only_address(config)) {
    const std::vector<base::HostAddress> outer = outer_addresses_of(host, config);
    main_ = main_device(config, host, outer);
    has_public_ =
        !config.cluster_network.ip.empty() && !config.host_networks.contains(std::string(public_host_network));
    if (has_public_) public_ = public_addresses(outer, host.default_interface, main_, only_);
  }

  void add(const world::NetworkInterface& interface) {
    const bool is_main = interface.device == main_;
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
    if (only_) std::ranges::stable_partition(ips, [&](const std::string& ip) { return address_of(ip) == only_; });
    for (const std::string& ip : ips) {
      const auto address = address_of(ip);
      const bool is_default = is_main && (!only_ || address == only_);
      const bool is_public = std::ranges::any_of(public_, [&](const base::HostAddress& one) {
        return one.device == interface.device && one.address == address;
      });
      if (is_default) {
        const auto named = config_.host_networks.find(std::string(default_host_network));
        add_address(network, ip, std::string(default_host_network),
                    named != config_.host_networks.end() ? named->second.reserved_ports : "");
        add_main(interface, ip, mbits);
      }
      if (has_public_ && (public_.empty() ? is_default : is_public))
        add_address(network, ip, std::string(public_host_network), "");
      for (const auto& [name, wanted] : config_.host_networks) {
        const bool fits = (wanted.interface.empty() || wanted.interface == interface.device) &&
                          (wanted.cidr.empty() || (address && is_in_cidrs(wanted.cidr, *address)));
        if (fits && !(is_default && name == default_host_network))
          add_address(network, ip, name, wanted.reserved_ports);
      }
    }
    if (is_main && !ips.empty()) node_.attributes["unique.network.ip-address"] = ips.front();
    if (is_main || !network.addresses.empty()) node_.node_resources.node_networks.push_back(std::move(network));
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
  std::optional<Address> only_;
  std::string main_;
  bool has_public_ = false;
  std::vector<base::HostAddress> public_;
};

}  // namespace

std::vector<base::HostAddress> outer_addresses_of(const world::HostFingerprinted& host, const Config& config) {
  std::vector<base::HostAddress> all;
  for (const world::NetworkInterface& interface : host.interfaces)
    for (const std::string& ip : ips_of(interface))
      if (const auto address = address_of(ip)) all.push_back({interface.device, *address});
  return base::outer_addresses(std::move(all), host.default_interface, config.bridge.name);
}

// Containers cannot reach a loopback address.
std::optional<Address> only_address(const Config& config) {
  const auto own = address_of(config.cluster_network.ip);
  const bool is_only = config.cluster_network.listen_on == ListenOn::advertised && config.network_interface.empty();
  return is_only && own && !own->is_loopback() ? own : std::nullopt;
}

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
  model::NodeResources& has = node.node_resources;
  const auto is_of_host = [](const auto& network) { return network.mode == "host"; };
  std::erase_if(has.networks, is_of_host);
  std::erase_if(has.node_networks, is_of_host);
  if (only_address(config)) node.attributes.erase("unique.network.ip-address");
  Networks networks(node, config, host);
  for (const world::NetworkInterface& interface : host.interfaces) networks.add(interface);
  std::ranges::stable_partition(has.networks, is_of_host);
  std::ranges::stable_partition(has.node_networks, is_of_host);
}

}  // namespace core::client
