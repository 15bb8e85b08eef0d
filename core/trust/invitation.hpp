// Join tokens as people pass them on, and the request with which a machine joins.
#pragma once

#include <boost/json/object.hpp>
#include <expected>
#include "core/model/trust.hpp"

namespace core::trust {

/// The contents of a join token's text.
struct Invitation {
  std::string authority_digest;        // SHA-256 of the CA certificate's PEM text
  std::string secret;                  // 16 bytes
  std::vector<std::string> addresses;  // of the servers' HTTP APIs
};
inline constexpr std::size_t invitation_secret_bytes = 16;

std::string invitation_text(const Invitation& invitation);
/// Ignores white space and quotes, which copying adds.
std::expected<Invitation, std::string> parse_invitation(std::string text);
/// Returns a token that has only its ID and hash.
model::JoinToken token_of(std::string_view secret);

/// The body of /v1/cluster/join, with the machine's name, role and addresses. It proves that the sender has `key`, in
/// a way that is of no use with another token.
boost::json::object join_request(const model::ClusterMember& machine, const std::string& key, std::string_view secret);
/// The token's secret in such a body, or "". This is cheap, unlike read_join_request().
std::string secret_in(const boost::json::object& request);
/// Returns the member, without a certificate.
std::expected<model::ClusterMember, std::string> read_join_request(const boost::json::object& request);

}  // namespace core::trust
