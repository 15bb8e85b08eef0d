// The addresses of the host's interfaces, and the ways in which address templates choose among them.
#pragma once

#include <cstddef>
#include <expected>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/subnet.hpp"

namespace core::templates {

/// One address of an interface of the host; its port is 0.
struct InterfaceAddress {
  std::string interface;
  Address address;
  std::size_t prefix = 0;
  std::string flags = "up";  // of "up|broadcast|loopback|pointtopoint|multicast|running"
  bool has_default_route = false;

  base::Subnet subnet() const { return {address, prefix}; }
};
using Interfaces = std::vector<InterfaceAddress>;

/// Those that match, or with `wanted` false the others. Selectors: address, name (regular expressions); flag, network,
/// rfc, size, type (alternatives with '|').
std::expected<Interfaces, std::string> select_interfaces(const Interfaces& all, std::string_view selector,
                                                         const std::string& value, bool wanted);
/// By keys such as "default,-size".
std::expected<Interfaces, std::string> sort_interfaces(Interfaces all, std::string_view keys);
/// "address", "name", "network", ...
std::expected<std::string, std::string> interface_attribute(const InterfaceAddress& one, std::string_view name);
/// Another address that follows from this one: ("address", "+1"), ("network", "-2"), ("mask", "16").
std::expected<InterfaceAddress, std::string> interface_math(InterfaceAddress one, std::string_view operation,
                                                            std::string_view value);

/// Those that are up and can be routed to, private or public ones: that of the default route first, then IPv4 before
/// IPv6, then larger networks first.
Interfaces routable_interfaces(const Interfaces& all, bool is_private);

}  // namespace core::templates
