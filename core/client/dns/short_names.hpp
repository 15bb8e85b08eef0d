// A service's short name: which instances it means for a caller, its stable address, and the nftables rules that
// send that address to the instances. The agent and its standby both decide with these functions.
//
// The rules are in the caller's network namespace, in the table "ip nomad_services". Each service has its own chains
// there, so one program replaces the rules of one service, atomically, and leaves the others alone.
#pragma once

#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "core/client/dns/zone.hpp"
#include "core/world/dns.hpp"

namespace core::client {

/// A namespace and a service, in lower case.
using ShortName = std::pair<std::string, std::string>;
inline ShortName short_name_of(const DnsName& name) { return {dns_lower(name.namespace_), dns_lower(name.service)}; }

/// The same on every machine and in every release. It is in 248.0.0.0/6, which no network routes.
Address address_of_service(const ShortName& name);

/// Whether the caller's own job declares the service. The name then never means the instances of another job.
bool is_own_service(const world::ServiceCaller& caller, const ShortName& name);
/// Returns those of the service's instances that the caller should reach.
std::vector<const DnsInstance*> instances_for(const world::ServiceCaller& caller, const ShortName& name,
                                              std::vector<const DnsInstance*> all);
/// For a caller without rules: those of instances_for() that are on their usual port. At the address of any other,
/// that port may be another service's.
std::vector<const DnsInstance*> direct_instances(std::vector<const DnsInstance*> instances);

/// The program that writes the service's rules. `instances` are those of instances_for().
world::RunProgram write_service_rules(const world::ServiceCaller& caller, const ShortName& name,
                                      const std::vector<const DnsInstance*>& instances,
                                      const world::Shortcuts& shortcuts);
/// The program whose output services_with_rules() reads.
world::RunProgram list_service_rules(const std::string& network);
std::vector<ShortName> services_with_rules(std::string_view listed);

}  // namespace core::client
