#include "core/base/subnet.hpp"

#include <charconv>

namespace core::base {

std::optional<Subnet> Subnet::parse(std::string_view text) {
  const std::size_t slash = text.find('/');
  const auto address = Address::parse(text.substr(0, slash), 0);
  if (!address || address->port != 0) return std::nullopt;
  const std::size_t width = address->ip.size() * 8;
  if (slash == std::string_view::npos) return Subnet{*address, width};
  std::size_t length = 0;
  const char* const end = text.data() + text.size();
  const auto read = std::from_chars(text.data() + slash + 1, end, length);
  if (read.ec != std::errc{} || read.ptr != end || length > width) return std::nullopt;
  return Subnet{*address, length};
}

bool Subnet::contains(const Address& other) const {
  return other.ip.size() == address.ip.size() && Subnet{other, prefix}.first() == first();
}

Address Subnet::mask() const {
  Address out{std::string(address.ip.size(), '\0')};
  for (std::size_t bit = 0; bit < prefix; ++bit) out.ip[bit / 8] |= static_cast<char>(0x80 >> bit % 8);
  return out;
}

Address Subnet::first() const {
  Address out = mask();
  for (std::size_t i = 0; i < out.ip.size(); ++i) out.ip[i] &= address.ip[i];
  return out;
}

Address Subnet::last() const {
  Address out = mask();
  for (std::size_t i = 0; i < out.ip.size(); ++i) out.ip[i] = static_cast<char>(address.ip[i] | ~out.ip[i]);
  return out;
}

std::string Subnet::text() const {
  return prefix == address.ip.size() * 8 ? address.ip_text() : address.ip_text() + '/' + std::to_string(prefix);
}

}  // namespace core::base
