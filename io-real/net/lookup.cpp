#include "io-real/net/lookup.hpp"

#include <arpa/nameser.h>
#include <netdb.h>
#include <netinet/in.h>
#include <resolv.h>
#include <sys/socket.h>

#include <algorithm>
#include <cerrno>
#include <memory>
#include <string_view>
#include <utility>

#include "io-real/net/go_error.hpp"

namespace io_real::net {
namespace {

template <class SocketAddress, class Ip>
core::Address address_from(const sockaddr* raw, Ip SocketAddress::* ip) {
  const auto& typed = *reinterpret_cast<const SocketAddress*>(raw);
  const std::string_view bytes(reinterpret_cast<const char*>(&(typed.*ip)), sizeof(Ip));
  return core::Address::from_bytes(bytes, 0).value_or(core::Address{});
}

std::string lookup_error(const std::string& name, int code, int system_error) {
  std::string why;
  switch (code) {
    case EAI_NONAME:
#ifdef EAI_NODATA
    case EAI_NODATA:
#endif
      why = "no such host";
      break;
    case EAI_AGAIN:
      why = "server misbehaving";
      break;
    case EAI_SYSTEM:
      why = go_error(system_error);
      break;
    default:
      why = ::gai_strerror(code);
  }
  return "lookup " + name + ": " + why;
}

Addresses look_up_host(const std::string& name) {
  addrinfo hints{};
  hints.ai_socktype = SOCK_STREAM;
  addrinfo* found = nullptr;
  if (const int code = ::getaddrinfo(name.c_str(), nullptr, &hints, &found); code != 0)
    return std::unexpected(lookup_error(name, code, errno));
  const std::unique_ptr<addrinfo, void (*)(addrinfo*)> owner(found, &::freeaddrinfo);
  std::vector<core::Address> out;
  for (const addrinfo* each = found; each != nullptr; each = each->ai_next) {
    core::Address address;
    if (each->ai_family == AF_INET) address = address_from(each->ai_addr, &sockaddr_in::sin_addr);
    if (each->ai_family == AF_INET6) address = address_from(each->ai_addr, &sockaddr_in6::sin6_addr);
    if (address.is_set() && std::ranges::find(out, address) == out.end()) out.push_back(std::move(address));
  }
  if (out.empty()) return std::unexpected(lookup_error(name, EAI_NONAME, 0));
  return out;
}

struct ServiceTarget {
  std::string host;
  std::uint16_t port = 0;
};

// Returns all SRV targets (RFC 2782), ignoring priorities and weights.
std::expected<std::vector<ServiceTarget>, std::string> service_targets(const std::string& name) {
  constexpr int port_offset = 4;
  constexpr int target_offset = 6;
  std::vector<unsigned char> answer(NS_MAXMSG);
  const int size = ::res_search(name.c_str(), ns_c_in, ns_t_srv, answer.data(), NS_MAXMSG);  // thread-safe
  if (size < 0) return std::unexpected(lookup_error(name, h_errno == TRY_AGAIN ? EAI_AGAIN : EAI_NONAME, 0));
  ns_msg message{};
  if (::ns_initparse(answer.data(), std::min(size, NS_MAXMSG), &message) != 0)
    return std::unexpected(lookup_error(name, EAI_AGAIN, 0));
  std::vector<ServiceTarget> out;
  for (int i = 0; i < ns_msg_count(message, ns_s_an); ++i) {
    ns_rr record{};
    if (::ns_parserr(&message, ns_s_an, i, &record) != 0) break;
    if (record.type != ns_t_srv || record.rdlength <= target_offset) continue;
    char host[NS_MAXDNAME];
    if (::dn_expand(ns_msg_base(message), ns_msg_end(message), record.rdata + target_offset, host, sizeof host) < 0)
      continue;
    if (host[0] == '\0') continue;  // the target "." means that the service is unavailable
    out.push_back({host, static_cast<std::uint16_t>(::ns_get16(record.rdata + port_offset))});
  }
  return out;
}

// Targets that do not resolve are skipped.
Addresses look_up_service(const std::string& name) {
  const auto targets = service_targets(name);
  if (!targets) return std::unexpected(targets.error());
  std::vector<core::Address> out;
  std::string error = lookup_error(name, EAI_NONAME, 0);
  for (const ServiceTarget& target : *targets) {
    const Addresses found = look_up_host(target.host);
    if (!found) {
      error = found.error();
      continue;
    }
    for (const core::Address& address : *found) out.push_back({address.ip, target.port});
  }
  if (out.empty()) return std::unexpected(error);
  return out;
}

}  // namespace

Addresses look_up(const std::string& name) {
  return name.starts_with('_') && name.contains("._") ? look_up_service(name) : look_up_host(name);
}

}  // namespace io_real::net
