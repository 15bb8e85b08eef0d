// The message with which a leader tells its RPC address to a client that knows only dead ones.
//
// It is a certificate, signed by the cluster's CA, whose subject names the address. So anybody may deliver it, and it
// can only lead a client to where a leader of its cluster is or was. It contains no secret, and no machine has its key.
#pragma once

#include "core/base/address.hpp"
#include "core/trust/credentials.hpp"

namespace core::trust {

inline constexpr std::string_view server_hint_route = "/v1/cluster/hint";

/// Requires a managed cluster. `secret` is unpredictable and used once. Returns "" if the CA has no key.
std::string server_hint(const state::State& state, const Address& rpc, std::string_view secret);
/// Returns the address, if a CA that this machine trusts has signed the hint.
std::optional<Address> read_server_hint(const Credentials& own, const std::string& hint);

}  // namespace core::trust
