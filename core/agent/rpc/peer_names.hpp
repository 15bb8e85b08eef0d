// Authorizes RPC peers by the names in their certificates: "server.global.nomad" is a server in region "global", and
// "client.global.nomad" is a client in that region.
#pragma once

#include <expected>
#include <string>
#include <vector>

#include "core/wire/rpc/messages.hpp"

namespace core::agent {

enum class PeerRole {
  any,     // names are not verified, so all RPCs are allowed
  client,  // a client in the local region
  server,  // a server in any region
};

/// Returns the role of a peer that claims `region` and presented a certificate with `names`, or an error. Clients may
/// connect only within their region; servers may connect across regions.
std::expected<PeerRole, std::string> role_of(const std::vector<std::string>& names, const std::string& region,
                                             const std::string& our_region);

/// Returns an empty string if `names` identify a server of `region`, and an error message otherwise.
std::string not_a_server_of(const std::string& region, const std::vector<std::string>& names);

/// Returns an empty string if a peer with this role may send `body`, and an error message otherwise.
std::string may_not_say(PeerRole role, const wire::rpc::Body& body);

}  // namespace core::agent
