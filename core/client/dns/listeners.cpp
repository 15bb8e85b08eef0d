#include "core/client/dns/listeners.hpp"

#include <algorithm>
#include <utility>

#include "core/base/subnet.hpp"
#include "core/client/dns/answers.hpp"
#include "core/client/dns/task_resolver.hpp"
#include "core/client/dns/zone.hpp"
#include "core/client/node/node.hpp"
#include "core/client/node/node_networks.hpp"
#include "core/model/machine_warnings.hpp"

namespace core::client {
namespace {

constexpr Duration dns_listen_retry = 2s;

// Containers cannot reach a loopback address, which is the node's address in dev mode.
Address default_dns_address(const model::Node& node, const world::HostFingerprinted& host, std::uint16_t port) {
  const auto own = node.attributes.find("unique.network.ip-address");
  Address address = dns_address(own != node.attributes.end() ? own->second : "127.0.0.1", port);
  if (!address.is_loopback()) return address;
  for (const world::NetworkInterface& interface : host.interfaces)
    if (interface.device == host.default_interface && !interface.addresses.empty())
      if (const auto subnet = base::Subnet::parse(interface.addresses.front())) return {subnet->address.ip, port};
  return address;
}

void inherit_dns_copy(Turn& turn, const world::DnsListening& listening) {
  if (!listening.services.empty()) turn.tell(DnsCopyInherited{listening.services});
}

}  // namespace

void DnsListeners::on(Turn& turn, const HostKnown& known) {
  if (!settings_.enabled || address_.is_set()) return;
  address_ = settings_.address.empty() ? default_dns_address(node_.get(), *known.host, settings_.port)
                                       : dns_address(settings_.address, settings_.port);
  // The address may not be up yet. Tasks are pointed at it all the same.
  if (const auto only = only_address(config_); only && settings_.address.empty()) address_.ip = only->ip;
  on(turn, NodeChanged{});
}

// The server leaves only an address that is gone or was a stand-in, because its tasks have to restart.
void DnsListeners::on(Turn& turn, const AddressesChanged& changed) {
  if (!address_.is_set() || !settings_.address.empty() || changed.of_host.empty()) return;
  const Address wanted = default_dns_address(node_.get(), {}, settings_.port);
  if (wanted.is_loopback() || (changed.of_host.contains(address_.ip) && !address_.is_loopback())) return;
  address_ = wanted;
  node_.change(turn, [this](model::Node& node) { node.attributes[dns_address_attribute] = address_.ip_text(); });
  if (has_started_) listen_on_host(turn);
  turn.tell(NameServerMoved{});
}

// Until the client knows its tasks, the process that stands in for the previous agent serves them better.
void DnsListeners::on(Turn& turn, const ClientStarted&) {
  has_started_ = true;
  if (address_.is_set()) listen_on_host(turn);
}

void DnsListeners::listen_on_host(Turn& turn) {
  send<world::DnsListening>(turn, calls_, world::ListenDns{{}, "", "", address_}, "the DNS server to listen",
                            [this](Turn& next, const world::DnsListening& listening) {
                              inherit_dns_copy(next, listening);
                              on_host(next, listening.error);
                              report_refusal(next, listening.lacks_cgroups);
                            });
}

void DnsListeners::report_refusal(Turn& turn, bool lacks_cgroups) {
  if (!lacks_cgroups) return;
  world::DnsQueried of_task;
  of_task.from = address_;
  of_task.is_local = true;
  if (rights_of_dns_stranger(of_task, settings_, allowed_dns_subnets(settings_)).may_resolve) return;
  turn.log(world::LogLevel::warn, "tasks in the host's network cannot be identified, so they resolve no services", {},
           "client.dns");
  node_.set_warning(turn, model::machine_warning::dns_refuses, address_.ip_text());
}

void DnsListeners::on_host(Turn& turn, const std::string& error) {
  const bool is_news = node_.set_warning(turn, model::machine_warning::dns_down, error);
  if (error.empty()) return turn.log(world::LogLevel::info, "listening", {{"address", address_.text()}}, "client.dns");
  host_needs_retry_ = true;
  retry_at_ = std::min(retry_at_, turn.now.instant + dns_listen_retry);
  if (is_news)
    turn.log(world::LogLevel::error, "failed to start the DNS server, retrying", {{"error", error}}, "client.dns");
}

void DnsListeners::on(Turn& turn, const NodeChanged&) {
  if (!address_.is_set() || node_.get().attributes.contains(dns_address_attribute)) return;
  node_.change(turn, [this](model::Node& node) {
    add_attributes(node, {{dns_address_attribute, address_.ip_text()},
                          {dns_port_attribute, std::to_string(address_.port)},
                          {"dns.domain", settings_.domain}});
  });
}

void DnsListeners::follow(Turn& turn, const std::string& alloc_id) {
  if (!settings_.enabled) return;
  const AllocRunner* const runner = allocations_.find(alloc_id);
  const std::string path = runner != nullptr ? runner->network_namespace() : "";
  if (path.empty()) {
    // An open socket would keep the namespace alive.
    if (groups_.erase(alloc_id) > 0) turn.out.emplace_back(world::CloseDns{alloc_id});
  } else if (!groups_.contains(alloc_id) && has_group_dns(runner->tasks().place_of_group().group)) {
    listen(turn, alloc_id, groups_[alloc_id] = Group{path});
  }
}

void DnsListeners::listen(Turn& turn, const std::string& alloc_id, const Group& group) {
  send<world::DnsListening>(
      turn, calls_,
      world::ListenDns{{}, alloc_id, group.network_namespace, dns_address(group_dns_ip, standard_dns_port)},
      "the DNS server to listen for allocation " + alloc_id,
      [this, alloc_id](Turn& next, const world::DnsListening& listening) {
        inherit_dns_copy(next, listening);
        const auto found = groups_.find(alloc_id);
        if (listening.error.empty() || found == groups_.end()) return;
        found->second.needs_retry = true;
        retry_at_ = std::min(retry_at_, next.now.instant + dns_listen_retry);
        if (std::exchange(found->second.last_error, listening.error) != listening.error)
          next.log(world::LogLevel::warn, "failed to listen in a group network, retrying",
                   {{"alloc_id", alloc_id}, {"error", listening.error}}, "client.dns");
      });
}

void DnsListeners::wake(Turn& turn) {
  if (retry_at_ > turn.now.instant) return;
  retry_at_ = Instant::never();
  if (std::exchange(host_needs_retry_, false)) listen_on_host(turn);
  for (auto& [alloc_id, group] : groups_)
    if (std::exchange(group.needs_retry, false)) listen(turn, alloc_id, group);
}

}  // namespace core::client
