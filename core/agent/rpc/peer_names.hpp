// Who may say what on the RPC port, by the names in the other side's certificate: "server.global.nomad" is a server of
// region "global", "client.global.nomad" one of its clients.
#pragma once

#include <expected>
#include <string>
#include <vector>

#include "core/wire/rpc/messages.hpp"

namespace core::agent {

enum class PeerRole {
  any,     // names are not verified: it may say everything
  client,  // of our region
  server,  // of any region
};

/// The role of whoever connected, is of `region` by its own words, and showed a certificate with `names`; or why it has
/// none here. Clients talk to servers of their own region only, servers to those of all regions.
std::expected<PeerRole, std::string> role_of(const std::vector<std::string>& names, const std::string& region,
                                             const std::string& our_region);

/// Why this is no server of `region`; empty: it is one.
std::string not_a_server_of(const std::string& region, const std::vector<std::string>& names);

/// Why this role may not say that; empty: it may.
std::string may_not_say(PeerRole role, const wire::rpc::Body& body);

}  // namespace core::agent
