// An IP address with the length of its network's prefix: "10.0.0.5/24".
#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>

#include "core/base/address.hpp"

namespace core::base {

struct Subnet {
  Address address;  // the bits behind the prefix stay as they were given; the port is 0
  std::size_t prefix = 0;

  /// From "10.0.0.0/8" or "fd00::1/64". An address alone is a network of one.
  static std::optional<Subnet> parse(std::string_view text);

  bool contains(const Address& other) const;
  bool contains(const Subnet& other) const { return other.prefix >= prefix && contains(other.address); }
  Address mask() const;
  Address first() const;
  Address last() const;
  /// As `parse` reads it.
  std::string text() const;
};

}  // namespace core::base
