// The names in the cluster's DNS domain, and the records that answer them.
//
//   [TAG.]SERVICE.service[.NAMESPACE].DOMAIN
//   _SERVICE._TAG.service[.NAMESPACE].DOMAIN    RFC 2782; the tags "tcp" and "udp" select all instances
//   SERVICE.virtual[.NAMESPACE].DOMAIN          a short name, as the search list completes it (short_names.hpp)
//   HEX.addr.DOMAIN                             the target of an SRV record
#pragma once

#include <cstddef>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/rng.hpp"
#include "core/world/dns.hpp"

namespace core::client {

struct DnsInstance {
  std::string host;               // as registered: an IP address or a host name
  Address address;                // `ip` is empty for a host name
  std::vector<std::string> tags;  // in lower case
  /// An answer has only the instances with the lowest value: 0 serves, 1 is in doubt, and 2 is the last known one.
  std::uint8_t fallback = 0;
  static constexpr std::uint8_t last_known = 2;
  static constexpr std::uint8_t not_serving = 3;  // no instance: it only shows that the service is registered
  std::string job{};
  std::vector<std::uint16_t> usual_ports{};  // on which callers of its short name reach it; empty for any
  std::optional<Address> via{};              // where they go instead of `address`; without an IP address if nowhere
  friend bool operator==(const DnsInstance&, const DnsInstance&) = default;
};

struct DnsName {
  enum class Kind {
    outside,  // not in the domain
    apex,     // the domain itself
    branch,   // has no records, but names below it may. NXDOMAIN would deny those too (RFC 8020).
    missing,
    address,
    service,
  };
  Kind kind = Kind::outside;
  std::string service{};
  std::string namespace_{};  // empty for the asker's
  std::string tag{};         // in lower case; empty for all instances
  Address address{};
  bool is_short = false;  // with Kind::service
  bool is_bare = false;   // a short name of one label, which is an outside name unless a service has it
};

inline constexpr std::string_view short_name_label = "virtual";

/// This many SRV records still fit in a TCP message.
inline constexpr std::size_t max_dns_records = 500;

/// DNS ignores the case of ASCII letters only (RFC 4343).
std::string dns_lower(std::string_view text);
/// Parses an IPv4 or IPv6 address without brackets. The result has no `ip` if `text` is neither.
Address dns_address(const std::string& text, std::uint16_t port);
/// Whether a label has only letters, digits, dashes and underscores. It may hold any bytes.
bool is_plain_dns_label(std::string_view label);
DnsName parse_dns_name(std::span<const std::string> labels, std::string_view domain, bool has_short_names = false);
/// Keeps the instances with the lowest `fallback`.
void keep_best_instances(std::vector<const DnsInstance*>& instances);
/// Returns the code and the records for a name in the domain. `instances` are all that serve `name.service`. The
/// records start at a random one, which spreads the clients that use only the first.
world::AnswerDns dns_records(const DnsName& name, std::uint16_t type, std::vector<const DnsInstance*> instances,
                             const std::string& domain, Rng& rng);

}  // namespace core::client
