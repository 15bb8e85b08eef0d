#include "core/base/networks.hpp"

#include <algorithm>
#include <array>
#include <tuple>

#include "core/base/subnet.hpp"

namespace core::base {

bool is_private_address(const Address& address) {
  const auto byte = [&](std::size_t i) { return static_cast<unsigned char>(address.ip[i]); };
  if (address.ip.size() == 16) return (byte(0) & 0xfe) == 0xfc;
  if (address.ip.size() != 4) return false;
  return byte(0) == 10 || (byte(0) == 172 && (byte(1) & 0xf0) == 16) || (byte(0) == 192 && byte(1) == 168) ||
         (byte(0) == 100 && (byte(1) & 0xc0) == 64);
}

bool is_link_local(const Address& address) {
  return Subnet::parse(address.ip.size() == 4 ? "169.254.0.0/16" : "fe80::/10").value_or(Subnet{}).contains(address);
}

bool is_public(const Address& address) {
  return !is_private_address(address) && !is_link_local(address) && !address.is_loopback();
}

bool is_bridge_of_host(std::string_view device) {
  constexpr std::array prefixes{"nomad", "docker", "podman", "cni",     "flannel", "cilium", "kube-",
                                "virbr", "lxcbr",  "lxdbr",  "incusbr", "vboxnet", "vmnet"};
  // Docker names a bridge after the ID of its network. An operator's own may be "br-lan".
  const bool is_of_docker = device.starts_with("br-") && device.size() == 15 &&
                            device.find_first_not_of("0123456789abcdef", 3) == std::string_view::npos;
  return is_of_docker || std::ranges::any_of(prefixes, [&](const char* one) { return device.starts_with(one); });
}

std::vector<HostAddress> outer_addresses(std::vector<HostAddress> all, std::string_view default_device,
                                         std::string_view own_bridge) {
  std::erase_if(all, [&](const HostAddress& one) {
    const bool is_bridge = one.device == own_bridge || is_bridge_of_host(one.device);
    return one.device == "lo" || one.address.is_loopback() || is_link_local(one.address) ||
           (is_bridge && one.device != default_device);
  });
  return all;
}

std::vector<HostAddress> cluster_candidates(std::span<const HostAddress> outer, std::string_view default_device) {
  const auto rank = [&](const HostAddress& one) {
    // Beside a public address, a private one often serves only the provider, as the target of a floating address.
    const bool is_beside_public = std::ranges::any_of(outer, [&](const HostAddress& other) {
      return other.device == one.device && other.address.ip.size() == 4 && is_public(other.address);
    });
    return std::tuple(is_public(one.address), one.address.ip.size(), is_beside_public, one.device != default_device);
  };
  std::vector<HostAddress> out;
  for (const HostAddress& one : outer) {
    if (!out.empty() && rank(one) < rank(out.front())) out.clear();
    if (out.empty() ||
        (rank(one) == rank(out.front()) && std::ranges::count(out, one.device, &HostAddress::device) == 0))
      out.push_back(one);
  }
  return out;
}

}  // namespace core::base
