// The host's interface addresses, and the filtering and sorting that address templates use.
#pragma once

#include <cstddef>
#include <expected>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/subnet.hpp"

namespace core::templates {

/// One IP address of a host network interface. The port of `address` is 0.
struct InterfaceAddress {
  std::string interface;
  Address address;
  std::size_t prefix = 0;
  std::string flags = "up";  // a subset of "up|broadcast|loopback|pointtopoint|multicast|running"
  bool has_default_route = false;

  base::Subnet subnet() const { return {address, prefix}; }
};
using Interfaces = std::vector<InterfaceAddress>;

/// Returns the matching addresses, or the non-matching ones if `wanted` is false. The selectors address and name take
/// regular expressions; flag, network, rfc, size and type take alternatives separated by '|'.
std::expected<Interfaces, std::string> select_interfaces(const Interfaces& all, std::string_view selector,
                                                         const std::string& value, bool wanted);
/// Sorts by keys such as "default,-size".
std::expected<Interfaces, std::string> sort_interfaces(Interfaces all, std::string_view keys);
/// Returns an attribute such as "address", "name" or "network".
std::expected<std::string, std::string> interface_attribute(const InterfaceAddress& one, std::string_view name);
/// Applies address arithmetic, such as ("address", "+1"), ("network", "-2") or ("mask", "16").
std::expected<InterfaceAddress, std::string> interface_math(InterfaceAddress one, std::string_view operation,
                                                            std::string_view value);

/// Returns the private or public addresses that are up and routable. The default route's interface comes first, then
/// IPv4 before IPv6, then larger networks before smaller ones.
Interfaces routable_interfaces(const Interfaces& all, bool is_private);

}  // namespace core::templates
