#include "core/template/sockaddr/interfaces.hpp"

#include <algorithm>
#include <charconv>
#include <cstdint>
#include <optional>
#include <utility>

#include <fmt/format.h>

#include "core/template/regex.hpp"
#include "core/template/text.hpp"
#include "core/template/unicode.hpp"

namespace core::templates {
namespace {

using base::Subnet;
using Matches = std::expected<bool, std::string>;

struct NamedNetworks {
  std::string_view name;
  std::string_view networks;
};

// The special-purpose address registries, as in go-sockaddr, which treats all of 2001::/16 as private.
constexpr std::string_view special_networks =
    "0.0.0.0/8 10.0.0.0/8 100.64.0.0/10 127.0.0.0/8 169.254.0.0/16 172.16.0.0/12 192.0.0.0/24 192.0.2.0/24 "
    "192.88.99.0/24 192.168.0.0/16 198.18.0.0/15 198.51.100.0/24 203.0.113.0/24 240.0.0.0/4 "
    "::/127 64:ff9b::/96 100::/64 2001::/16 2002::/16 fc00::/7 fe80::/10";
constexpr std::string_view unforwardable_networks =
    "0.0.0.0/8 127.0.0.0/8 169.254.0.0/16 192.0.0.0/24 192.0.2.0/24 198.51.100.0/24 203.0.113.0/24 240.0.0.0/4 "
    "::/127 2001:db8::/32 2001:10::/28 fe80::/10";
constexpr std::string_view not_global_networks =
    "0.0.0.0 255.255.255.255 127.0.0.0/8 169.254.0.0/16 224.0.0.0/4 ::/127 fe80::/10 ff00::/8";

// The networks that each RFC defines. Networks that are not used for interface addresses may be omitted.
constexpr NamedNetworks rfc_networks[] = {
    {"1122", "0.0.0.0/8 127.0.0.0/8"},
    {"1918", "10.0.0.0/8 172.16.0.0/12 192.168.0.0/16"},
    {"2544", "198.18.0.0/15"},
    {"2928", "2001::/16"},
    {"3056", "2002::/16"},
    {"3330",
     "0.0.0.0/8 10.0.0.0/8 127.0.0.0/8 169.254.0.0/16 172.16.0.0/12 192.0.2.0/24 192.88.99.0/24 192.168.0.0/16 "
     "198.18.0.0/15 224.0.0.0/3"},
    {"3849", "2001:db8::/32"},
    {"3927", "169.254.0.0/16"},
    {"4193", "fc00::/7"},
    {"4291", "::/96 fe80::/9 ff00::/8"},
    {"4380", "2001::/32"},
    {"5735", "192.0.2.0/24 198.51.100.0/24 203.0.113.0/24 198.18.0.0/15"},
    {"5737", "192.0.2.0/24 198.51.100.0/24 203.0.113.0/24"},
    {"6333", "192.0.0.0/29"},
    {"6598", "100.64.0.0/10"},
    {"6890", special_networks},
    {"7335", "192.0.0.0/29"},
};
constexpr NamedNetworks address_flags[] = {
    {"link-local unicast", "169.254.0.0/16 fe80::/10"},
    {"link-local multicast", "224.0.0.0/24 ff02::/16"},
    {"interface-local multicast", "ff01::/16"},
    {"unspecified", "0.0.0.0 ::"},
};

bool lies_in(const InterfaceAddress& one, std::string_view networks) {
  return std::ranges::any_of(split(networks, " "),
                             [&](const std::string& text) { return Subnet::parse(text)->contains(one.address); });
}

bool is_ipv4(const InterfaceAddress& one) { return one.address.ip.size() == 4; }

// Matches if the interface has all of the named flags, or the address has any of the named properties.
Matches has_flags(const InterfaceAddress& one, const std::string& names) {
  std::optional<bool> by_interface;
  bool by_address = false;
  for (const std::string& name : split(lower(names), "|")) {
    const NamedNetworks* const row = std::ranges::find(address_flags, name, &NamedNetworks::name);
    if (row != std::end(address_flags))
      by_address |= lies_in(one, row->networks);
    else if (name == "forwardable" || name == "global unicast")
      by_address |= !lies_in(one, name == "forwardable" ? unforwardable_networks : not_global_networks);
    else if (name == "down")
      by_interface = by_interface.value_or(true) && !one.flags.contains("up");
    else if (name == "up" || name == "broadcast" || name == "loopback" || name == "multicast" ||
             name == "point-to-point")
      by_interface =
          by_interface.value_or(true) && one.flags.contains(name == "point-to-point" ? "pointtopoint" : name);
    else
      return std::unexpected(fmt::format("unknown flag \"{}\"", name));
  }
  return by_interface.value_or(false) || by_address;
}

Matches matches_alternative(const InterfaceAddress& one, const std::string& selector, const std::string& value) {
  if (selector == "size") return std::to_string(one.prefix) == value;
  if (selector == "network") {
    if (const auto network = Subnet::parse(value)) return network->contains(one.subnet());
  } else if (selector == "rfc" || selector == "rfcs") {
    const NamedNetworks* const row = std::ranges::find(rfc_networks, value, &NamedNetworks::name);
    if (row != std::end(rfc_networks)) return lies_in(one, row->networks);
  } else if (selector == "type") {
    if (value == "ip" || value == "unix") return value == "ip";
    if (value == "ipv4" || value == "ipv6") return is_ipv4(one) == (value == "ipv4");
  } else {
    return std::unexpected(fmt::format("unknown selector \"{}\"", selector));
  }
  return std::unexpected(fmt::format("unknown {} \"{}\"", selector, value));
}

Matches matches_selector(const InterfaceAddress& one, const std::string& selector, const std::string& value) {
  if (selector == "name") return regex_match(value, one.interface);
  if (selector == "address") return regex_match(value, one.subnet().text());
  if (selector == "port") return regex_match(value, "0");
  if (selector == "flag" || selector == "flags") return has_flags(one, value);
  for (const std::string& alternative : split(lower(value), "|"))
    if (Matches found = matches_alternative(one, selector, alternative); !found || *found) return found;
  return false;
}

// Returns nullopt for an unknown key. Addresses and sizes are not comparable across families, so IPv4 sorts first.
std::optional<std::pair<int, std::string>> sort_key(const InterfaceAddress& one, std::string_view key,
                                                    bool descending) {
  const int family = is_ipv4(one) == descending ? 1 : 0;
  if (key == "address") return std::pair{family, one.address.ip};
  if (key == "size") return std::pair{family, one.subnet().mask().ip};
  if (key == "name") return std::pair{0, one.interface};
  if (key == "default") return std::pair{one.has_default_route ? 0 : 1, ""};
  if (key == "private") return std::pair{lies_in(one, special_networks) ? 0 : 1, ""};
  if (key == "type") return std::pair{is_ipv4(one) ? 0 : 1, ""};
  if (key == "port") return std::pair{0, ""};
  return std::nullopt;
}

// Adds `distance` to the IP address, wrapping around on overflow and underflow.
Address moved_by(Address address, std::int64_t distance) {
  int carry = 0;
  for (std::size_t i = address.ip.size(); i-- > 0; distance >>= 8, carry >>= 8) {
    carry += static_cast<unsigned char>(address.ip[i]) + static_cast<int>(distance & 0xff);
    address.ip[i] = static_cast<char>(carry);
  }
  return address;
}

}  // namespace

std::expected<Interfaces, std::string> select_interfaces(const Interfaces& all, std::string_view selector,
                                                         const std::string& value, bool wanted) {
  Interfaces out;
  for (const InterfaceAddress& one : all) {
    const Matches found = matches_selector(one, lower(selector), value);
    if (!found) return std::unexpected(found.error());
    if (*found == wanted) out.push_back(one);
  }
  return out;
}

std::expected<Interfaces, std::string> sort_interfaces(Interfaces all, std::string_view keys) {
  std::vector<std::string> clauses = split(lower(keys), ",");
  std::ranges::reverse(clauses);  // apply a stable sort for each key, starting with the least significant key
  for (const std::string& clause : clauses) {
    const std::string_view key = trim_any(clause, " +-", true, true);
    const bool descending = clause.contains('-');
    if (!sort_key({}, key, descending)) return std::unexpected(fmt::format("cannot sort by \"{}\"", clause));
    std::ranges::stable_sort(all, [&](const InterfaceAddress& a, const InterfaceAddress& b) {
      return sort_key(descending ? b : a, key, descending) < sort_key(descending ? a : b, key, descending);
    });
  }
  return all;
}

std::expected<std::string, std::string> interface_attribute(const InterfaceAddress& one, std::string_view name) {
  const Subnet subnet = one.subnet();
  const int edge = is_ipv4(one) && one.prefix < 31 ? 1 : 0;  // skips the network and broadcast addresses
  const std::pair<std::string_view, std::string> attributes[] = {
      {"address", one.address.ip_text()},
      {"host", one.address.ip_text()},
      {"string", subnet.text()},
      {"name", one.interface},
      {"flags", one.flags},
      {"type", is_ipv4(one) ? "IPv4" : "IPv6"},
      {"port", "0"},
      {"mask_bits", std::to_string(one.prefix)},
      {"netmask", subnet.mask().ip_text()},
      {"network", subnet.first().ip_text()},
      {"broadcast", subnet.last().ip_text()},
      {"first_usable", moved_by(subnet.first(), edge).ip_text()},
      {"last_usable", moved_by(subnet.last(), -edge).ip_text()},
  };
  for (const auto& [key, value] : attributes)
    if (key == lower(name)) return value;
  return std::unexpected(fmt::format("unknown attribute \"{}\"", name));
}

std::expected<InterfaceAddress, std::string> interface_math(InterfaceAddress one, std::string_view operation,
                                                            std::string_view value) {
  std::int64_t number = 0;
  const char* const end = value.data() + value.size();
  const auto read = std::from_chars(value.data() + (value.starts_with('+') ? 1 : 0), end, number);
  if (read.ec != std::errc{} || read.ptr != end) return std::unexpected(fmt::format("\"{}\" is not a number", value));
  if (operation == "address") {
    one.address = moved_by(one.address, number);
  } else if (operation == "network") {  // the offset is from the network's first address and wraps within the network
    const Address mask = one.subnet().mask();
    const Address moved = moved_by(one.subnet().first(), number);
    for (std::size_t i = 0; i < mask.ip.size(); ++i)
      one.address.ip[i] = static_cast<char>((one.address.ip[i] & mask.ip[i]) | (moved.ip[i] & ~mask.ip[i]));
  } else if (operation == "mask" && number >= 0 && number <= std::ssize(one.address.ip) * 8) {
    one.address = Subnet{one.address, static_cast<std::size_t>(number)}.first();
    one.prefix = std::min(one.prefix, static_cast<std::size_t>(number));
  } else {
    return std::unexpected(fmt::format("invalid math operation \"{}\" with value \"{}\"", operation, value));
  }
  return one;
}

Interfaces routable_interfaces(const Interfaces& all, bool is_private) {
  Interfaces out;
  for (const InterfaceAddress& one : all)
    if (one.flags.contains("up") && !lies_in(one, unforwardable_networks) &&
        lies_in(one, special_networks) == is_private)
      out.push_back(one);
  return *sort_interfaces(std::move(out), "default,type,size");
}

}  // namespace core::templates
