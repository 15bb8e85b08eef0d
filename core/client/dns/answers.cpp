#include "core/client/dns/answers.hpp"

#include <algorithm>
#include <utility>

#include "core/client/dns/short_names.hpp"
#include "core/model/namespace.hpp"

namespace core::client {

std::vector<base::Subnet> allowed_dns_subnets(const DnsSettings& settings) {
  std::vector<base::Subnet> out;
  for (const std::string& text : settings.allow_from)
    if (const auto subnet = base::Subnet::parse(text)) out.push_back(*subnet);
  return out;
}

DnsRights rights_of_dns_stranger(const world::DnsQueried& query, const DnsSettings& settings,
                                 std::span<const base::Subnet> allowed) {
  const auto has_sender = [&](const base::Subnet& one) { return one.contains(query.from); };
  const bool is_allowed = query.alloc_id.empty() && std::ranges::any_of(allowed, has_sender);
  // A local sender whose cgroup is unknown may be a task, which must not lose the names that it resolved without us.
  return {.may_resolve = is_allowed || (query.is_local && !settings.acl_enabled),
          .may_forward = query.is_local && (is_allowed || query.cgroup.empty())};
}

DnsName queried_dns_name(const world::DnsQueried& query, const DnsSettings& settings, const std::string& own_namespace,
                         const world::ServiceCaller& caller) {
  DnsName name = parse_dns_name(query.labels, settings.domain, !caller.job.empty());
  // Some resolvers, such as nginx's, have no search list.
  if (!caller.job.empty() && name.kind == DnsName::Kind::outside && query.labels.size() == 1 &&
      is_plain_dns_label(query.labels.front()) &&
      (query.type == world::dns_type::a || query.type == world::dns_type::aaaa))
    name = {.kind = DnsName::Kind::service, .service = query.labels.front(), .is_short = true, .is_bare = true};
  // Compose files have names such as "my_db", which a service cannot have.
  if (name.is_short) std::ranges::replace(name.service, '_', '-');
  if (name.namespace_.empty()) name.namespace_ = own_namespace.empty() ? model::default_namespace : own_namespace;
  return name;
}

world::AnswerDns answer_dns_query(const world::DnsQueried& query, const DnsName& name, DnsRights rights,
                                  KnownDnsInstances instances, const DnsSettings& settings, Rng& rng) {
  world::AnswerDns answer;
  if (name.kind == DnsName::Kind::outside || !rights.may_resolve)
    answer.code = world::DnsCode::refused;
  else if (name.kind == DnsName::Kind::service && !instances)
    answer.code = world::DnsCode::server_failure;  // NXDOMAIN would make proxies forget the instances that they know
  else
    answer = dns_records(name, query.type, std::move(instances).value_or(std::vector<const DnsInstance*>{}),
                         settings.domain, rng);
  answer.query = query.query;
  answer.ttl_seconds = static_cast<std::uint32_t>(settings.ttl / 1s);
  answer.recursion_available = rights.may_forward;
  return answer;
}

bool names_a_service(const world::ServiceCaller& caller, const DnsName& name, const KnownDnsInstances& instances) {
  return is_own_service(caller, short_name_of(name)) || (instances && !instances->empty());
}

world::AnswerDns answer_short_name(const world::DnsQueried& query, const DnsName& name, DnsRights rights,
                                   const world::ServiceCaller& caller, bool has_rules, KnownDnsInstances instances,
                                   const DnsSettings& settings, Rng& rng) {
  DnsName meant = name;
  if (has_rules)
    meant = {.kind = DnsName::Kind::address, .address = address_of_service(short_name_of(name))};
  else if (instances)
    instances = direct_instances(instances_for(caller, short_name_of(name), std::move(*instances)));
  world::AnswerDns answer =
      answer_dns_query(query, meant, rights, has_rules ? std::nullopt : std::move(instances), settings, rng);
  // After NXDOMAIN, a resolver would search on, and could find another host of this name.
  if (answer.code == world::DnsCode::no_such_name) answer.code = world::DnsCode::no_error;
  return answer;
}

}  // namespace core::client
