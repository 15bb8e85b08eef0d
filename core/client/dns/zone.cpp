#include "core/client/dns/zone.hpp"
#include "core/base/text.hpp"

#include <algorithm>
#include <set>
#include <utility>

namespace core::client {
namespace {

constexpr std::string_view dns_hex_digits = "0123456789abcdef";

DnsName dns_address_name(const std::string& hex) {
  if (hex.size() % 2 != 0 || hex.find_first_not_of(dns_hex_digits) != std::string::npos)
    return {DnsName::Kind::missing};
  std::string ip;
  for (std::size_t at = 0; at < hex.size(); at += 2)
    ip += static_cast<char>(dns_hex_digits.find(hex[at]) * 16 + dns_hex_digits.find(hex[at + 1]));
  const auto address = Address::from_bytes(ip, 0);
  return address ? DnsName{.kind = DnsName::Kind::address, .address = *address} : DnsName{DnsName::Kind::missing};
}

// `labels` are those before "service".
DnsName dns_service_name(std::span<const std::string> labels, const std::string& namespace_) {
  if (labels.empty() || (labels.size() == 1 && labels.front().starts_with('_'))) return {DnsName::Kind::branch};
  DnsName out{.kind = DnsName::Kind::service, .service = labels.back(), .namespace_ = namespace_};
  if (labels.size() == 2 && labels.front().starts_with('_') && labels.back().starts_with('_')) {
    out.service = labels.front().substr(1);
    out.tag = dns_lower(labels.back().substr(1));
    if (out.tag == "tcp" || out.tag == "udp") out.tag.clear();
  } else {
    for (const std::string& label : labels.first(labels.size() - 1))
      out.tag += (out.tag.empty() ? "" : ".") + dns_lower(label);
  }
  if (out.service.empty() || !is_plain_dns_label(out.service) || !is_plain_dns_label(namespace_))
    return {DnsName::Kind::missing};
  return out;
}

std::uint16_t dns_type_of(const Address& address) {
  return address.ip.size() == 4 ? world::dns_type::a : world::dns_type::aaaa;
}

bool dns_type_selects(std::uint16_t type, const Address& address) {
  return address.is_set() && (type == world::dns_type::any || type == dns_type_of(address));
}

void add_dns_instances(std::span<const DnsInstance* const> instances, std::uint16_t type, const std::string& domain,
                       world::AnswerDns& out) {
  // A record must not repeat (RFC 2181 §5), and instances on one node often share an address.
  std::set<std::string_view> ips;
  std::set<std::pair<std::string_view, std::uint16_t>> targets;
  for (const DnsInstance* const instance : instances) {
    if (out.answers.size() == max_dns_records) return;
    const Address& address = instance->address;
    const bool is_new_ip = address.is_set() && ips.insert(address.ip).second;
    if (type != world::dns_type::srv) {
      if (is_new_ip && dns_type_selects(type, address))
        out.answers.push_back({"", dns_type_of(address), {address.ip, 0}});
    } else if (!instance->host.empty() && targets.emplace(instance->host, address.port).second) {
      std::string target = address.is_set() ? base::hex_of_bytes(address.ip) + ".addr." + domain : instance->host;
      if (is_new_ip) out.additional.push_back({target, dns_type_of(address), {address.ip, 0}});
      out.answers.push_back({"", type, address, std::move(target)});
    }
  }
}

}  // namespace

std::string dns_lower(std::string_view text) { return base::lower_case(text); }

Address dns_address(const std::string& text, std::uint16_t port) {
  return {Address::parse(text.contains(':') ? '[' + text + "]:1" : text + ":1").value_or(Address{}).ip, port};
}

bool is_plain_dns_label(std::string_view label) {
  return std::ranges::all_of(dns_lower(label), [](char c) {
    return (c >= 'a' && c <= 'z') || (c >= '0' && c <= '9') || c == '-' || c == '_';
  });
}

void keep_best_instances(std::vector<const DnsInstance*>& instances) {
  std::erase_if(instances, [](const DnsInstance* one) { return one->fallback == DnsInstance::not_serving; });
  if (instances.empty()) return;
  const std::uint8_t best = std::ranges::min(instances, {}, &DnsInstance::fallback)->fallback;
  std::erase_if(instances, [&](const DnsInstance* one) { return one->fallback != best; });
}

DnsName parse_dns_name(std::span<const std::string> labels, std::string_view domain, bool has_short_names) {
  const auto take = [&](std::string_view last) {
    const bool is_there = !labels.empty() && dns_lower(labels.back()) == last;
    if (is_there) labels = labels.first(labels.size() - 1);
    return is_there;
  };
  while (!domain.empty()) {
    const std::size_t start = domain.contains('.') ? domain.rfind('.') + 1 : 0;
    if (!take(domain.substr(start))) return {};
    domain = domain.substr(0, start == 0 ? 0 : start - 1);
  }
  if (labels.empty()) return {DnsName::Kind::apex};
  if (take("service")) return dns_service_name(labels, "");
  if (has_short_names && (labels.size() == 2 || labels.size() == 3) && dns_lower(labels[1]) == short_name_label) {
    DnsName out = dns_service_name(labels.first(1), labels.size() == 3 ? labels[2] : "");
    out.is_short = out.kind == DnsName::Kind::service;
    return out;
  }
  const std::string& top = labels.back();
  labels = labels.first(labels.size() - 1);
  if (labels.empty() || take("service")) return dns_service_name(labels, top);
  if (labels.size() == 1 && dns_lower(top) == "addr") return dns_address_name(dns_lower(labels.front()));
  return {DnsName::Kind::missing};
}

world::AnswerDns dns_records(const DnsName& name, std::uint16_t type, std::vector<const DnsInstance*> instances,
                             const std::string& domain, Rng& rng) {
  world::AnswerDns out;
  // A name exists if another exists below it (RFC 8020), as "2.web" does with the tag "v1.2".
  const bool is_branch = !name.tag.empty() && std::ranges::any_of(instances, [&](const DnsInstance* one) {
    return std::ranges::any_of(one->tags, [&](const std::string& tag) { return tag.ends_with('.' + name.tag); });
  });
  if (!name.tag.empty())
    std::erase_if(instances, [&](const DnsInstance* one) { return std::ranges::count(one->tags, name.tag) == 0; });
  keep_best_instances(instances);
  if (name.kind == DnsName::Kind::missing || (name.kind == DnsName::Kind::service && instances.empty() && !is_branch))
    out.code = world::DnsCode::no_such_name;
  if (name.kind == DnsName::Kind::apex && type == world::dns_type::soa) out.answers.push_back({domain, type});
  if (name.kind == DnsName::Kind::apex && type == world::dns_type::ns)
    out.answers.push_back({domain, type, {}, domain});
  if (dns_type_selects(type, name.address)) out.answers.push_back({"", dns_type_of(name.address), name.address});
  if (instances.size() > 1)
    std::ranges::rotate(instances, instances.begin() + static_cast<std::ptrdiff_t>(rng.below(instances.size())));
  add_dns_instances(instances, type, domain, out);
  // The SOA record tells resolvers how long they may cache a negative answer (RFC 2308 §3).
  if (out.answers.empty()) out.authority.push_back({domain, world::dns_type::soa});
  return out;
}

}  // namespace core::client
