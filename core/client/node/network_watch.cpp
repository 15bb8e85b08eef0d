#include "core/client/node/network_watch.hpp"

#include <algorithm>
#include <set>
#include <tuple>
#include <utility>

#include "core/client/node/node_networks.hpp"
#include "core/client/servers/stranded.hpp"
#include "core/model/machine_warnings.hpp"
#include "core/model/private_services.hpp"

namespace core::client {
namespace {

using OfferedAddresses = decltype(AddressesChanged::offered);

OfferedAddresses offered_by(const model::Node& node) {
  OfferedAddresses out;
  for (const model::NodeNetwork& network : node.node_resources.node_networks)
    for (const model::NodeNetworkAddress& one : network.addresses) out[one.alias].insert(one.address);
  return out;
}

// For each address that the node offers and `of_host`, if given, contains: its host network, its family, and whether it
// is public. A stand-in for a public address does not count.
std::set<std::tuple<std::string, std::size_t, bool>> kinds_of_addresses(
    const model::Node& node, const std::optional<std::set<std::string>>& of_host) {
  std::set<std::tuple<std::string, std::size_t, bool>> out;
  OfferedAddresses offered = offered_by(node);
  const std::set<std::string>& main = offered[std::string(default_host_network)];
  for (const auto& [name, ips] : offered)
    for (const std::string& ip : ips) {
      const Address address = Address::parse(ip, 0).value_or(Address{});
      const bool is_for_public = name == public_host_network;
      if ((!of_host || of_host->contains(address.ip)) && !base::is_link_local(address) &&
          !(is_for_public && main.contains(ip)))
        out.emplace(name, address.ip.size(), is_for_public && base::is_public(address));
    }
  return out;
}

// Returns what the node waits for, or "". A machine that is alone with its loopback address lacks nothing.
std::string missing_address(const Config& config, const std::vector<base::HostAddress>& outer) {
  if (const auto only = only_address(config)) return "no interface has the address " + only->ip_text();
  if (!config.network_interface.empty()) return "the interface " + config.network_interface + " has no address";
  const auto advertised = Address::parse(config.http_address, 0);
  if (outer.empty()) return advertised && !advertised->is_loopback() ? "no network is up" : "";
  return "there is no default route to choose a network by";
}

// Returns a public address at which a machine that release 0.5.0 set up may be listening, or "".
std::string exposed_address(const ClusterNetwork& cluster, const std::vector<base::HostAddress>& outer) {
  const auto own = Address::parse(cluster.ip, 0);
  if (!own || own->is_loopback() || cluster.listen_on != ListenOn::unset) return "";
  for (const base::HostAddress& one : outer)
    if (base::is_public(one.address) && one.address.ip.size() <= own->ip.size()) return one.address.ip_text();
  return "";
}

// Unless a mapping names an address, the CNI plugin maps a port on all of them.
std::string open_bridge_address(const Config& config, const std::vector<base::HostAddress>& outer) {
  if (config.private_services.enabled || maps_ports_by_address(config)) return "";
  for (const base::HostAddress& one : outer)
    if (base::is_public(one.address) && one.address.ip.size() == 4) return one.address.ip_text();
  return "";
}

}  // namespace

void announce_networks(Turn& turn, LocalNode& node, const Config& config, const world::HostFingerprinted& host) {
  namespace warning = model::machine_warning;
  OfferedAddresses offered = offered_by(node.get());
  const bool has_address = offered.contains(std::string(default_host_network));
  const std::vector<base::HostAddress> outer = outer_addresses_of(host, config);
  const std::string missing = has_address ? "" : missing_address(config, outer);
  if (!missing.empty()) turn.log(world::LogLevel::warn, "the node has no address for ports yet", {{"reason", missing}});
  node.set_warning(turn, warning::no_address, missing);
  node.set_warning(turn, warning::open_to_public, exposed_address(config.cluster_network, outer));
  const std::string open = open_bridge_address(config, outer);
  if (!open.empty() || node.get().attributes.contains(model::open_bridge_attribute))
    node.change(turn, [&](model::Node& changed) {
      changed.attributes[model::open_bridge_attribute] = open;
      if (open.empty()) changed.attributes.erase(model::open_bridge_attribute);
    });
  // A network that is not up yet may bring the old address back.
  turn.tell(AddressesChanged{has_address ? addresses_of(host) : std::set<std::string>{}, std::move(offered)});
}

void NetworkWatch::on(Turn& turn, const HostKnown& known) {
  routed_device_ = routed_now_ = known.host->default_interface;
  announce_networks(turn, node_, config_, *known.host);
  if (const auto early = std::exchange(early_, std::nullopt)) on(turn, *early);
}

void NetworkWatch::on(Turn& turn, const world::NetworkChanged& changed) {
  if (node_.get().id.empty()) {
    early_ = changed;
    return;
  }
  routed_now_ = changed.default_interface;
  // The first default route overrides the choice that was made without one.
  const bool is_first_route = routed_device_.empty() && !changed.default_interface.empty();
  if (is_first_route) routed_device_ = changed.default_interface;
  world::HostFingerprinted host;
  host.interfaces = changed.interfaces;
  host.default_interface = routed_device_;
  model::Node fresh = node_.get();
  set_networks(fresh, config_, host);
  const std::set<std::string> of_host = addresses_of(host);
  auto has = kinds_of_addresses(node_.get(), of_host);
  // A public address that is gone keeps its place against a private one.
  for (const auto& [name, size, is_public] : kinds_of_addresses(node_.get(), std::nullopt))
    if (is_public) has.emplace(name, size, false);
  if (!is_first_route && std::ranges::includes(has, kinds_of_addresses(fresh, of_host))) return;
  if (offered_by(fresh) != offered_by(node_.get()))
    turn.log(world::LogLevel::info, "the node's addresses have changed");
  node_.change(turn, [&](model::Node& node) { node = std::move(fresh); });
  announce_networks(turn, node_, config_, host);
}

}  // namespace core::client
