#include "core/client/dns/standby.hpp"

#include "core/client/dns/short_names.hpp"
#include "core/world/dns_relay.hpp"

namespace core::client {

void DnsStandby::on(world::SetDnsFallback fallback) {
  fallback_ = std::move(fallback);
  settings_ = {.domain = fallback_.domain,
               .ttl = fallback_.ttl,
               .allow_from = fallback_.allow_from,
               .acl_enabled = fallback_.acl_enabled};
  allowed_ = allowed_dns_subnets(settings_);
}

void DnsStandby::on(const world::UpdateDnsCopy& update) {
  for (DnsService& service : decode_dns_services(update.services)) {
    if (service.name.empty()) {
      complete_.set(service.namespace_, service.is_complete);
      continue;
    }
    const auto spellings = services_.try_emplace(folded_dns_service(service.namespace_, service.name)).first;
    if (service.instances.empty())
      spellings->second.erase({service.namespace_, service.name});
    else
      spellings->second[{service.namespace_, service.name}] = std::move(service.instances);
    if (spellings->second.empty()) services_.erase(spellings);
  }
}

KnownDnsInstances DnsStandby::find(const DnsName& name) const {
  const auto found = services_.find(folded_dns_service(name.namespace_, name.service));
  std::vector<const DnsInstance*> out;
  if (found == services_.end()) return complete_.contains(name.namespace_) ? KnownDnsInstances(out) : std::nullopt;
  for (const auto& [spelling, instances] : found->second)
    for (const DnsInstance& instance : instances) out.push_back(&instance);
  return out;
}

std::variant<world::AnswerDns, DnsStandby::Forward, DnsStandby::WriteRules> DnsStandby::decide(
    const world::DnsQueried& query, Rng& rng) const {
  const world::DnsSender* const task = world::find_dns_sender(fallback_.senders, query);
  const world::DnsSender sender = task != nullptr ? *task : world::DnsSender{};
  const DnsRights rights =
      task != nullptr ? DnsRights{true, task->may_forward} : rights_of_dns_stranger(query, settings_, allowed_);
  const world::ServiceCaller& caller = sender.caller;
  DnsName name = queried_dns_name(query, settings_, sender.namespace_, caller);
  if (const KnownDnsInstances all = name.is_short ? find(name) : std::nullopt;
      name.is_short && names_a_service(caller, name, all)) {
    const auto answer = [&](bool has_rules) {
      return answer_short_name(query, name, rights, caller, has_rules, all, settings_, rng);
    };
    if (caller.network.empty() || !all) return answer(false);
    const ShortName own = short_name_of(name);
    return WriteRules{write_service_rules(caller, own, instances_for(caller, own, *all), fallback_.shortcuts),
                      answer(true), answer(false)};
  }
  if (name.is_bare) name = {};
  if (is_forwarded(name, rights)) return Forward{sender.alloc_id, fallback_.upstreams.at(sender.upstream)};
  return answer_dns_query(query, name, rights, needs_instances(name, rights) ? find(name) : std::nullopt, settings_,
                          rng);
}

std::string DnsStandby::services() const {
  std::vector<DnsService> all = complete_.rows();
  for (const auto& [folded, spellings] : services_)
    for (const auto& [spelling, instances] : spellings) all.push_back({spelling.first, spelling.second, instances});
  return encode_dns_services(all);
}

}  // namespace core::client
