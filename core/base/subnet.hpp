// An IP address with the length of its network's prefix: "10.0.0.5/24".
#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>

#include "core/base/address.hpp"

namespace core::base {

struct Subnet {
  Address address;  // host bits are preserved; the port is 0
  std::size_t prefix = 0;

  /// Parses "10.0.0.0/8" or "fd00::1/64". An address without a prefix length is a single-host network.
  static std::optional<Subnet> parse(std::string_view text);

  bool contains(const Address& other) const;
  bool contains(const Subnet& other) const { return other.prefix >= prefix && contains(other.address); }
  Address mask() const;
  Address first() const;
  Address last() const;
  /// Returns the format that `parse` accepts.
  std::string text() const;
};

}  // namespace core::base
