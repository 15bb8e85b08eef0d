#include "agent/config/dns.hpp"

#include <limits>
#include <optional>

#include <fmt/format.h>

#include "core/base/subnet.hpp"
#include "core/client/dns/zone.hpp"
#include "core/describe/text.hpp"

namespace agent::config {
namespace {

constexpr std::uint16_t default_recursor_port = 53;
constexpr std::size_t max_dns_domain_bytes = 63;

std::string dns_domain_of(const ClientDns& dns) {
  std::string out = core::client::dns_lower(dns.domain);
  if (out.ends_with('.')) out.pop_back();
  return out;
}

std::optional<core::Address> parse_recursor(const std::string& text) {
  core::Address out = core::client::dns_address(text, default_recursor_port);
  if (!out.is_set()) out = core::Address::parse(text).value_or(out);
  return out.is_set() && !out.is_unspecified() && out.port != 0 ? std::optional(out) : std::nullopt;
}

}  // namespace

void check_dns(const ClientDns& dns, std::vector<std::string>& errors) {
  const auto require = [&](bool holds, std::string_view key, std::string_view what, const std::string& value) {
    if (!holds) errors.push_back(fmt::format("client.dns.{} must be {}; got \"{}\"", key, what, value));
  };
  const core::Address address = core::client::dns_address(dns.address, 0);
  require(dns.address.empty() || (address.is_set() && !address.is_unspecified()), "address",
          "one IP address that tasks can reach, without a port", dns.address);
  require(dns.port > 0 && dns.port <= std::numeric_limits<std::uint16_t>::max(), "port", "between 1 and 65535",
          std::to_string(dns.port));
  const std::string domain = dns_domain_of(dns);
  require(domain.size() <= max_dns_domain_bytes && !('.' + domain + '.').contains("..") &&
              domain.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789-.") == std::string::npos,
          "domain", "a domain name of at most 63 characters", dns.domain);
  require(dns.ttl >= 0s && dns.ttl <= 24h && dns.ttl % 1s == 0s, "ttl", "whole seconds between 0s and 24h",
          core::describe::duration_text(dns.ttl));
  for (const std::string& text : dns.recursors)
    require(parse_recursor(text).has_value(), "recursors", "IP addresses with optional ports", text);
  for (const std::string& text : dns.allow_from)
    require(core::base::Subnet::parse(text).has_value(), "allow_from", "IP addresses or CIDR ranges", text);
}

core::client::DnsSettings dns_settings(const ClientDns& dns, bool acl_enabled) {
  core::client::DnsSettings out{.enabled = dns.enabled,
                                .address = dns.address,
                                .port = static_cast<std::uint16_t>(dns.port),
                                .domain = dns_domain_of(dns),
                                .ttl = dns.ttl,
                                .allow_from = dns.allow_from,
                                .acl_enabled = acl_enabled};
  for (const std::string& text : dns.recursors)
    if (const auto recursor = parse_recursor(text)) out.recursors.push_back(*recursor);
  return out;
}

}  // namespace agent::config
