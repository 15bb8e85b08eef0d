// Who may ask what, and the response that follows. The agent and its standby both decide with these functions.
#pragma once

#include <optional>
#include <span>
#include <string>
#include <vector>

#include "core/base/subnet.hpp"
#include "core/client/dns/settings.hpp"
#include "core/client/dns/zone.hpp"

namespace core::client {

struct DnsRights {
  bool may_resolve = false;  // names in the cluster's domain
  bool may_forward = false;  // other names
};

/// Parses `allow_from`.
std::vector<base::Subnet> allowed_dns_subnets(const DnsSettings& settings);
/// The rights of a sender that is not known to be a task.
DnsRights rights_of_dns_stranger(const world::DnsQueried& query, const DnsSettings& settings,
                                 std::span<const base::Subnet> allowed);
/// The name that a query asks for. `own_namespace` is that of the sender's allocation, or empty if it has none.
DnsName queried_dns_name(const world::DnsQueried& query, const DnsSettings& settings, const std::string& own_namespace,
                         const world::ServiceCaller& caller = {});

inline bool is_forwarded(const DnsName& name, DnsRights rights) {
  return name.kind == DnsName::Kind::outside && rights.may_forward;
}
inline bool needs_instances(const DnsName& name, DnsRights rights) {
  return name.kind == DnsName::Kind::service && rights.may_resolve;
}

/// Nullopt if nothing is known of the service.
using KnownDnsInstances = std::optional<std::vector<const DnsInstance*>>;
/// Responds to a query that is not forwarded.
world::AnswerDns answer_dns_query(const world::DnsQueried& query, const DnsName& name, DnsRights rights,
                                  KnownDnsInstances instances, const DnsSettings& settings, Rng& rng);

/// Whether a short name means a service, although that may have no instance now.
bool names_a_service(const world::ServiceCaller& caller, const DnsName& name, const KnownDnsInstances& instances);
/// Responds for such a name: with the service's address if the caller has its rules, and otherwise with instances.
world::AnswerDns answer_short_name(const world::DnsQueried& query, const DnsName& name, DnsRights rights,
                                   const world::ServiceCaller& caller, bool has_rules, KnownDnsInstances instances,
                                   const DnsSettings& settings, Rng& rng);

}  // namespace core::client
