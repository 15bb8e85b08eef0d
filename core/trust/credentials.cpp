#include "core/trust/credentials.hpp"

#include <algorithm>
#include <boost/json/parse.hpp>
#include <boost/json/serialize.hpp>
#include "core/crypto/certificate.hpp"
#include "core/describe/json.hpp"
#include "core/trust/authority.hpp"
#include "core/trust/generation.hpp"

namespace core::trust {

Credentials credentials_of(const state::State& state, const model::ClusterMember& member) {
  const auto trust = trust_of(state);
  check(trust != nullptr, "only a managed cluster has members");
  Credentials out{std::max(trust->modify_index, member.modify_index),
                  member.key_id,
                  member.name,
                  member.server,
                  trust->region,
                  "",
                  member.expiration_time,
                  trust->certificate_ttl};
  for (const model::CertificateAuthority& authority : trust->authorities) {
    if (authority.generation <= member.generation) out.certificate.insert(0, authority.cross_certificate);
    if (!authority.retired) out.authorities += authority.certificate;
  }
  out.certificate.insert(0, member.certificate);
  for (const std::string& key_id : trust->servers)
    if (const auto server = state.row<state::ClusterMembers>(key_id))
      out.servers.push_back({key_id, server->name, server->http_address, server->rpc_address, server->serf_address});
  for (const model::RevokedKey& key : trust->revoked) out.revoked.push_back(key.key_id);
  return out;
}

std::optional<Credentials> parse_credentials(std::string_view json) {
  boost::system::error_code error;
  auto read = describe::from_json<Credentials>(boost::json::parse(json, error));
  if (error || !read || read->key_id.empty() || read->certificate.empty() || !read->expiration_time.is_set())
    return std::nullopt;
  return std::move(*read);
}

std::string credentials_text(const Credentials& credentials) {
  return boost::json::serialize(describe::to_json(credentials));
}

std::vector<world::FileContents> files_of(const Credentials& credentials) {
  return {{authorities_file, credentials.authorities},
          {certificate_file, credentials.certificate},
          {credentials_file, credentials_text(credentials)}};
}

Peer::Peer(std::string shown) : chain(std::move(shown)) {
  if (const auto subject = crypto::subject_of(chain)) {
    key_id = key_id_of(subject->public_key);
    common_name = subject->common_name;
    generation = parse_generation(subject->organization);
  }
}

std::expected<std::string, std::string> admit(const Credentials& own, const state::State* state, const Peer& peer) {
  // A server's state can be older than its credentials after a restart, and newer for a moment after a change.
  const bool is_current = state != nullptr && trust_of(*state) != nullptr && state->index() >= own.index;
  if (is_current)
    if (const auto member = state->row<state::ClusterMembers>(peer.key_id))
      return role_name(member->server, own.region);
  const Credentials known = is_current ? credentials_of(*state, {}) : own;
  if (std::ranges::count(known.revoked, peer.key_id) != 0)
    return std::unexpected("tls: the machine with this key was removed from the cluster");
  if (std::ranges::count(known.servers, peer.key_id, &TrustedServer::key_id) != 0) return role_name(true, own.region);
  const std::string why = crypto::chain_problem(peer.chain, known.authorities);
  if (!why.empty()) return std::unexpected("tls: not a member of this managed cluster, which cannot federate: " + why);
  return peer.common_name;
}

}  // namespace core::trust
