#include "core/client/dns/short_names.hpp"

#include <algorithm>
#include <functional>
#include <map>
#include <set>

#include <fmt/format.h>

#include "core/base/text.hpp"
#include "core/client/network/nft.hpp"

namespace core::client {
namespace {

constexpr std::string_view service_chain_prefix = "service/";

// The rule with `ct` also keeps connection tracking on while no service has an instance. Open connections would
// otherwise lose their translation.
constexpr std::string_view common_service_rules = R"(add table ip nomad_services
add map ip nomad_services services { type ipv4_addr : verdict; }
add map ip nomad_services zones { type ipv4_addr : verdict; }
add chain ip nomad_services track { type filter hook output priority -300; }
add chain ip nomad_services translate { type nat hook output priority -100; }
add chain ip nomad_services refuse { type filter hook output priority 0; }
flush chain ip nomad_services track
flush chain ip nomad_services translate
flush chain ip nomad_services refuse
add rule ip nomad_services track meta l4proto udp ip daddr vmap @zones
add rule ip nomad_services translate ip daddr vmap @services
add rule ip nomad_services refuse ip daddr 248.0.0.0/6 meta l4proto tcp reject with tcp reset
add rule ip nomad_services refuse ip daddr 248.0.0.0/6 ct state new reject
)";

// FNV-1a, which unlike describe::Hasher is fixed for ever.
std::uint32_t stable_hash(std::string_view text) {
  std::uint32_t out = 2'166'136'261U;
  for (const char c : text) out = (out ^ static_cast<unsigned char>(c)) * 16'777'619U;
  return out;
}

// A neighbour on the same bridge is called at its own address. By way of the host's port, a container would not
// reach itself, and a host firewall would keep it from the others.
Address target_of(const DnsInstance& instance, const world::ServiceCaller& caller, const world::Shortcuts& shortcuts) {
  const Address to = instance.via.value_or(instance.address);
  const auto found = shortcuts.find(to.text());
  return found != shortcuts.end() && found->second.bridge == caller.bridge ? found->second.to : to;
}

std::string translation(std::uint16_t port, const std::set<Address>& targets) {
  std::string map;
  std::size_t count = 0;
  for (const Address& one : targets)
    map += fmt::format("{}{} : {} . {}", map.empty() ? "" : ", ", count++, one.ip_text(), one.port);
  return fmt::format("meta l4proto {{ tcp, udp }} {}dnat ip to numgen random mod {} map {{ {} }}",
                     port == 0 ? "" : fmt::format("th dport {} ", port), count, map);
}

}  // namespace

Address address_of_service(const ShortName& name) {
  const std::uint32_t hash = stable_hash(name.first + '/' + name.second);
  const std::uint32_t host = (hash ^ (hash >> 26U)) & 0x03ff'ffffU;
  return dns_address(
      fmt::format("{}.{}.{}.{}", 248 + (host >> 24U), (host >> 16U) & 0xffU, (host >> 8U) & 0xffU, host & 0xffU), 0);
}

bool is_own_service(const world::ServiceCaller& caller, const ShortName& name) {
  return std::ranges::count(caller.own_services, name.first + '/' + name.second) > 0;
}

std::vector<const DnsInstance*> instances_for(const world::ServiceCaller& caller, const ShortName& name,
                                              std::vector<const DnsInstance*> all) {
  // A name with a variable in it shows only in the instances.
  const auto is_of_job = [&](const DnsInstance* one) { return one->job == caller.job; };
  if (is_own_service(caller, name) ||
      (name.first == dns_lower(caller.namespace_) && std::ranges::any_of(all, is_of_job)))
    std::erase_if(all, std::not_fn(is_of_job));
  std::erase_if(all, [](const DnsInstance* one) {
    return one->via.value_or(one->address).ip.size() != 4 || one->address.port == 0;
  });
  keep_best_instances(all);
  return all;
}

std::vector<const DnsInstance*> direct_instances(std::vector<const DnsInstance*> instances) {
  std::erase_if(instances, [](const DnsInstance* one) {
    return one->via || std::ranges::count(one->usual_ports, one->address.port) == 0;
  });
  return instances;
}

world::RunProgram write_service_rules(const world::ServiceCaller& caller, const ShortName& name,
                                      const std::vector<const DnsInstance*>& instances,
                                      const world::Shortcuts& shortcuts) {
  std::map<std::uint16_t, std::set<Address>, std::greater<>> targets;  // by port; 0, for any port, comes last
  for (const DnsInstance* const one : instances) {
    if (one->usual_ports.empty()) targets[0].insert(target_of(*one, caller, shortcuts));
    for (const std::uint16_t port : one->usual_ports) targets[port].insert(target_of(*one, caller, shortcuts));
  }
  const std::string chain = fmt::format("{}{}/{}", service_chain_prefix, name.first, name.second);
  std::string rules;
  for (const auto& [port, all] : targets)
    rules += fmt::format("add rule ip nomad_services {} {}\n", chain, translation(port, all));
  // A UDP flow never ends while its sender goes on, so it would stay with an instance that is gone. Each set of
  // instances therefore tracks its flows in a zone of its own.
  return nft_program(caller.network, fmt::format(R"({0}add chain ip nomad_services {1}
flush chain ip nomad_services {1}
{2}add chain ip nomad_services udp-{1}
flush chain ip nomad_services udp-{1}
add rule ip nomad_services udp-{1} ct original zone set {3}
add element ip nomad_services services {{ {4} : goto {1} }}
add element ip nomad_services zones {{ {4} : goto udp-{1} }}
)",
                                                 common_service_rules, chain, rules, 1 + stable_hash(rules) % 65'535,
                                                 address_of_service(name).ip_text()));
}

// Unlike `list table`, this succeeds in a namespace without our table.
world::RunProgram list_service_rules(const std::string& network) { return nft_program(network, "list chains ip\n"); }

std::vector<ShortName> services_with_rules(std::string_view listed) {
  std::vector<ShortName> out;
  for (const std::string& word : base::split<std::string>(listed, " ")) {
    const std::vector<std::string> parts = base::split<std::string>(word, "/");
    if (word.starts_with(service_chain_prefix) && parts.size() == 3 && is_plain_dns_label(parts[1] + parts[2]))
      out.emplace_back(parts[1], parts[2]);
  }
  return out;
}

}  // namespace core::client
