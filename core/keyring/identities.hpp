// Workload identities: JWTs that identify a task in an allocation, signed by the active root key.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include <boost/json/array.hpp>
#include <boost/json/object.hpp>

#include "core/state/state.hpp"

namespace core::keyring {

class Signer;

/// The claims shared by all tokens.
struct CommonClaims {
  std::string subject;
  std::vector<std::string> audience;
  Duration ttl{};  // zero means no expiry
  std::string issuer;
  std::string token_id;
};
void add_common_claims(boost::json::object& claims, const CommonClaims& common, WallTime now);

/// A verified token: signed by a root key, issued for Nomad's audience, and not expired.
struct Believed {
  boost::json::object claims;
  std::string key_id;
  std::optional<WallTime> ends;  // unset if the token never expires

  /// Returns a claim, or "" if it is missing or not a string.
  std::string text(std::string_view name) const;
};
/// Verifies a token. Returns nullopt if it is invalid.
std::optional<Believed> believe(const state::State& state, std::string_view token, WallTime now);
std::optional<Believed> believe(Signer& signer, const state::State& state, std::string_view token, WallTime now);

/// The audience of tokens that authenticate to Nomad.
inline constexpr std::string_view own_audience = "nomadproject.io";

struct Issuer {
  std::string region;
  std::string url;  // `oidc_issuer`; if empty, tokens have no issuer claim
};

/// Returns the claims of a task's identity (RFC 7519 and Nomad's own). `token_id` is a unique UUID, and `extra` comes
/// from extra_claims().
boost::json::object claims_of(const model::Allocation& alloc, const model::Job& job, const std::string& task,
                              const model::WorkloadIdentity& identity, const Issuer& issuer,
                              const std::string& token_id, WallTime now, boost::json::object extra = {});

/// Signs the claims. Returns an empty string if there is no root key yet.
std::string sign_claims(const state::State& state, const boost::json::object& claims);

/// The workload that a token identifies. The token must pass believe(), and its allocation must not be terminal.
struct Workload {
  state::Ref<model::Allocation> alloc;
  std::string namespace_;
  std::string job_id;  // the parent's ID for a child job
  std::string task;
};
std::optional<Workload> workload_of(const state::State& state, std::string_view token, WallTime now);

/// Returns the claims of a client introduction token. It lets a new client join this node pool, under `node_name` if
/// that is set.
boost::json::object introduction_claims(const std::string& node_name, const std::string& node_pool, Duration ttl,
                                        const Issuer& issuer, const std::string& token_id, WallTime now);
/// Whether `token` is a valid, unexpired introduction token for this node.
bool introduces(const state::State& state, std::string_view token, const model::Node& node, WallTime now);

/// Returns the public keys, in JWK format, of all root keys that are not deprecated.
boost::json::array public_keys(const state::State& state);

}  // namespace core::keyring
