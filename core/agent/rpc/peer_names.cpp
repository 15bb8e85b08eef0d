#include "core/agent/rpc/peer_names.hpp"

#include <algorithm>

#include <fmt/format.h>
#include <fmt/ranges.h>

namespace core::agent {
namespace {

std::string name_of(const char* role, const std::string& region) { return fmt::format("{}.{}.nomad", role, region); }

bool has(const std::vector<std::string>& names, const std::string& name) {
  return std::ranges::find(names, name) != names.end();
}

// The names come from the peer, so limit how much is logged.
std::string listed(const std::vector<std::string>& names) {
  constexpr std::size_t max_names = 8;
  constexpr std::size_t max_bytes = 128;
  std::vector<std::string> shown;
  for (const std::string& name : names)
    if (shown.size() < max_names && std::ranges::find(shown, name) == shown.end())
      shown.push_back(name.substr(0, max_bytes));
  return shown.empty() ? "nobody" : fmt::format("{}", fmt::join(shown, ", "));
}

}  // namespace

std::expected<PeerRole, std::string> role_of(const std::vector<std::string>& names, const std::string& region,
                                             const std::string& our_region) {
  if (has(names, name_of("server", region))) return PeerRole::server;
  if (region == our_region && has(names, name_of("client", region))) return PeerRole::client;
  return std::unexpected(
      region == our_region
          ? fmt::format("tls: invalid role or region for certificate: it is valid for {}, not for {} or {}",
                        listed(names), name_of("server", region), name_of("client", region))
          : fmt::format("tls: invalid role or region for certificate: it is valid for {}, not for {}", listed(names),
                        name_of("server", region)));
}

std::string not_a_server_of(const std::string& region, const std::vector<std::string>& names) {
  const std::string wanted = name_of("server", region);
  if (has(names, wanted)) return {};
  return fmt::format("tls: failed to verify certificate: x509: certificate is valid for {}, not {}", listed(names),
                     wanted);
}

std::string may_not_say(PeerRole role, const wire::rpc::Body& body) {
  if (role != PeerRole::client || !base::holds_alternative<wire::rpc::RaftCarried>(body)) return {};
  return "unauthorized raft connection: the peer presented a client certificate, but Raft requires a server "
         "certificate";
}

}  // namespace core::agent
