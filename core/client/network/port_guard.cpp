#include "core/client/network/port_guard.hpp"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "core/base/subnet.hpp"
#include "core/client/dns/zone.hpp"
#include "core/client/network/names.hpp"
#include "core/client/network/nft.hpp"
#include "core/client/node/node_networks.hpp"
#include "core/client/task/interpolation.hpp"
#include "core/model/host_ports.hpp"
#include "core/model/machine_warnings.hpp"
#include "core/model/private_services.hpp"

namespace core::client {
namespace {

constexpr Duration guard_renewal = 30s;  // a reload of the host's firewall may flush all tables
constexpr Duration guard_retry = 5s;
// A list costs the servers more the longer it is, so the pause after it grows with it.
constexpr Duration members_interval = 500ms;
constexpr Duration members_interval_per_address = 50ms;
constexpr std::int32_t ssh_port = 22;  // a mistake in a job must not lock the operator out

constexpr const char* guard_removal = "add table inet nomad_ports\ndelete table inet nomad_ports\n";
// A neighbour on the public side can forge a trusted source, and can route packets straight to a bridge.
constexpr std::string_view guard_script = R"(add table inet nomad_ports
add set inet nomad_ports members_ip {{ type ipv4_addr; }}
add set inet nomad_ports members_ip6 {{ type ipv6_addr; }}
add chain inet nomad_ports trusted
add chain inet nomad_ports ports {{ type filter hook prerouting priority -150; }}
flush chain inet nomad_ports trusted
flush chain inet nomad_ports ports
add rule inet nomad_ports trusted ip saddr @members_ip accept
add rule inet nomad_ports trusted ip6 saddr @members_ip6 accept
{1}add rule inet nomad_ports ports ct state established,related accept
add rule inet nomad_ports ports iifname {{ "lo", "{0}" }} accept
add rule inet nomad_ports ports iifname "docker*" accept
add rule inet nomad_ports ports iifname "podman*" accept
add rule inet nomad_ports ports iifname "cni*" accept
add rule inet nomad_ports ports iifname "br-*" ip saddr {{ 10.0.0.0/8, 172.16.0.0/12, 192.168.0.0/16 }} accept
add rule inet nomad_ports ports fib saddr . iif oif exists jump trusted
add rule inet nomad_ports ports fib daddr oifname "{0}" drop
add rule inet nomad_ports ports meta nfproto ipv4 fib daddr oifname {{ "docker0", "podman0", "cni-podman0" }} drop
add rule inet nomad_ports ports meta l4proto != {{ tcp, udp }} accept
)";

const char* nft_family(const Address& address) { return address.ip.size() == 4 ? "ip" : "ip6"; }

// Whether a task may listen on any address of the host.
bool has_task_in_host_network(const AllocRunner& runner) {
  return std::ranges::any_of(runner.tasks().all(), [](const auto& entry) {
    const TaskPlace place = entry.second.place();
    if (place.files == drivers::Files::image) return network_options(place, TaskEnv(place)).network_mode == "host";
    return own_network(place.group) == nullptr;
  });
}

bool is_published(const TaskPlace& place, const model::HostPort& host_port, const Address& address) {
  std::string label;
  for (const model::AllocatedPort& one : place.alloc.allocated_resources.shared.ports)
    if (one.value == host_port.number && one.host_ip == host_port.address) label = one.label;
  for (const model::NetworkResource& network : place.group.networks)
    for (const auto* const ports : {&network.reserved_ports, &network.dynamic_ports})
      if (const auto port = std::ranges::find(*ports, label, &model::Port::label); port != ports->end()) {
        const std::string name = TaskEnv(place).interpolate(std::string_view(port->host_network));
        return name == public_host_network ||
               (!name.empty() && name != default_host_network && base::is_public(address));
      }
  return false;
}

}  // namespace

void PortGuard::on(Turn& turn, const HostKnown& known) {
  if (interfaces_.empty()) interfaces_ = known.host->interfaces;
  if (config_.private_services.enabled)
    node_.change(turn, [](model::Node& node) { node.attributes[model::private_services_attribute] = "true"; });
}

void PortGuard::on(Turn&, const world::NetworkChanged& changed) {
  interfaces_ = changed.interfaces;
  if (!guarded_.empty()) write_at_ = at_once;
}

// The first write also removes the rules of an earlier agent, which may have had the setting that this one lacks.
void PortGuard::on(Turn&, const ClientStarted&) {
  for (const auto& [id, runner] : allocations_.active()) follow(id);
  if (config_.private_services.enabled || (config_.dns.enabled && !allocations_.all().empty())) write_at_ = at_once;
}

void PortGuard::follow(const std::string& alloc_id) {
  if (!config_.private_services.enabled) return;
  const AllocRunner* const runner = allocations_.find(alloc_id);
  if (runner == nullptr || runner->ended()) {
    if (guarded_.erase(alloc_id) > 0) write_at_ = at_once;
  } else if (runner->awaits_guard() && !guarded_.contains(alloc_id)) {
    guarded_[alloc_id] = rules_of(*runner);
    unwritten_.insert(alloc_id);
    write_at_ = at_once;
  }
}

PortGuard::Rules PortGuard::rules_of(const AllocRunner& runner) const {
  const TaskPlace place = runner.tasks().place_of_group();
  const bool is_on_all_addresses =
      has_task_in_host_network(runner) || (own_network(place.group) != nullptr && !cni_.maps_by_address());
  Rules out;
  for (const model::HostPort& port : model::host_ports_of(runner.alloc().allocated_resources)) {
    const Address address = dns_address(port.address, 0);
    const std::string at_address = address.is_set() && !address.is_unspecified()
                                       ? fmt::format("{} daddr {}", nft_family(address), address.ip_text())
                                       : "fib daddr type local";
    if (is_published(place, port, address))
      out.published += fmt::format("add rule inet nomad_ports ports th dport {} {} accept\n", port.number, at_address);
    else if (port.number != ssh_port)
      out.closed += fmt::format("add rule inet nomad_ports ports th dport {} {} drop\n", port.number,
                                is_on_all_addresses ? "fib daddr type local" : at_address);
  }
  return out;
}

std::string PortGuard::trusted_sources() const {
  std::set<std::string> offered;
  for (const model::NodeNetwork& network : node_.get().node_resources.node_networks)
    for (const model::NodeNetworkAddress& one : network.addresses)
      if (one.alias != public_host_network) offered.insert(one.address);
  std::vector<std::string> subnets = config_.private_services.allow_from;
  for (const world::NetworkInterface& interface : interfaces_)
    for (const std::string& text : interface.addresses)
      if (const auto own = base::Subnet::parse(text);
          own && base::is_private_address(own->address) && offered.contains(own->address.ip_text()))
        subnets.push_back(text);
  std::string out;
  for (const std::string& text : subnets)
    if (const auto subnet = base::Subnet::parse(text))
      out += fmt::format("add rule inet nomad_ports trusted {} saddr {}/{} accept\n", nft_family(subnet->address),
                         subnet->first().ip_text(), subnet->prefix);
  if (members_) out += "flush set inet nomad_ports members_ip\nflush set inet nomad_ports members_ip6\n";
  std::set<Address> machines = members_.value_or(std::set<Address>{});
  for (const Address& server : link_.servers()) machines.insert({server.ip, 0});
  for (const Address& one : machines)
    if (one.is_set())
      out += fmt::format("add element inet nomad_ports members_{} {{ {} }}\n", nft_family(one), one.ip_text());
  return out;
}

std::string PortGuard::script() const {
  if (guarded_.empty()) return guard_removal;
  std::string out = fmt::format(guard_script, cni_.bridge().name, trusted_sources());
  for (const auto& [id, rules] : guarded_) out += rules.published;
  for (const auto& [id, rules] : guarded_) out += rules.closed;
  return out;
}

// After a failure the tasks start all the same, as they would without the setting, and the node has a problem.
void PortGuard::write(Turn& turn) {
  write_at_ = Instant::never();
  send<world::ProgramRan>(turn, calls_, nft_program("", script()), "nft to close the ports of allocations",
                          [this, waiting = std::exchange(unwritten_, {})](Turn& next, const world::ProgramRan& ran) {
                            const std::string error = guarded_.empty() ? "" : nft_error(ran);
                            node_.set_warning(next, model::machine_warning::guard_fails, error);
                            if (!guarded_.empty())
                              write_at_ =
                                  std::min(write_at_, next.now.instant + (error.empty() ? guard_renewal : guard_retry));
                            for (const std::string& id : waiting)
                              if (AllocRunner* const runner = allocations_.find(id)) runner->guard_written(next);
                          });
}

void PortGuard::read_members(Turn& turn) {
  read_at_ = Instant::never();
  reads_.get(turn, "/v1/nodes/addresses", "default", members_index_,
             [this](Turn& next, const std::optional<DnsReads::Result>& result) {
               members_index_ = result ? std::max<std::uint64_t>(result->index, 1) : 0;
               read_at_ = next.now.instant + (result ? members_interval : 4 * members_interval);
               if (!result) return;
               read_at_ = read_at_ + members_interval_per_address * std::ssize(result->rows);
               std::set<Address> found;
               for (const boost::json::value& row : result->rows)
                 if (row.is_string()) found.insert(dns_address(std::string(row.get_string()), 0));
               if (std::exchange(members_, found) != found && !guarded_.empty()) write_at_ = at_once;
             });
}

void PortGuard::wake(Turn& turn) {
  if (may_read_members() && read_at_ <= turn.now.instant) read_members(turn);
  if (!calls_.has_open() && write_at_ <= turn.now.instant) write(turn);
}

Instant PortGuard::deadline() const {
  return std::min(calls_.has_open() ? Instant::never() : write_at_, may_read_members() ? read_at_ : Instant::never());
}

}  // namespace core::client
