// Workload identities: tokens that say which task of which allocation they were given to, signed by the active root
// key.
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

/// What every token says.
struct CommonClaims {
  std::string subject;
  std::vector<std::string> audience;
  Duration ttl{};  // zero: it has no end
  std::string issuer;
  std::string token_id;
};
void add_common_claims(boost::json::object& claims, const CommonClaims& common, WallTime now);

/// A token that one of our keys has signed, for Nomad, and that has not ended.
struct Believed {
  boost::json::object claims;
  std::string key_id;
  std::optional<WallTime> ends;  // nothing: never

  /// A claim; "" where it is missing or no text.
  std::string text(std::string_view name) const;
};
/// Nothing: it is no such token.
std::optional<Believed> believe(const state::State& state, std::string_view token, WallTime now);
std::optional<Believed> believe(Signer& signer, const state::State& state, std::string_view token, WallTime now);

/// Whom tokens that are for Nomad itself are for.
inline constexpr std::string_view own_audience = "nomadproject.io";

struct Issuer {
  std::string region;
  std::string url;  // `oidc_issuer`; empty: tokens name none
};

/// What a task's identity says (RFC 7519, and Nomad's own words). `token_id` is a UUID that no other token has.
/// `extra` is what extra_claims() gives.
boost::json::object claims_of(const model::Allocation& alloc, const model::Job& job, const std::string& task,
                              const model::WorkloadIdentity& identity, const Issuer& issuer,
                              const std::string& token_id, WallTime now, boost::json::object extra = {});

/// Empty: there is no key yet.
std::string sign_claims(const state::State& state, const boost::json::object& claims);

/// Who shows a token, when it is one of ours, for Nomad, of now, and the allocation has not ended. Nothing: nobody.
struct Workload {
  state::Ref<model::Allocation> alloc;
  std::string namespace_;
  std::string job_id;  // of a child its parent's
  std::string task;
};
std::optional<Workload> workload_of(const state::State& state, std::string_view token, WallTime now);

/// What a token says that introduces a client which the region does not know yet: to this node pool, and under this
/// name where that is not empty.
boost::json::object introduction_claims(const std::string& node_name, const std::string& node_pool, Duration ttl,
                                        const Issuer& issuer, const std::string& token_id, WallTime now);
/// Whether the token is one of ours, of now, and for this node.
bool introduces(const state::State& state, std::string_view token, const model::Node& node, WallTime now);

/// The public keys of all that are valid, as a JSON web key set has them.
boost::json::array public_keys(const state::State& state);

}  // namespace core::keyring
