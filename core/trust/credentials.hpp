// What one machine of a managed cluster shows to others, and whom it trusts.
#pragma once

#include <expected>
#include "core/state/state.hpp"
#include "core/world/disk.hpp"

namespace core::trust {

// In the data directory.
inline constexpr const char* folder = "cluster";
inline constexpr const char* credentials_file = "credentials.json";
inline constexpr const char* certificate_file = "cert.pem";
inline constexpr const char* authorities_file = "ca.pem";
inline constexpr const char* key_file = "key.pem";
inline constexpr const char* gossip_key_file = "gossip.key";

struct TrustedServer {
  std::string key_id{};
  std::string name{};
  std::string http_address{};
  std::string rpc_address{};
  std::string serf_address{};
};
BOOST_DESCRIBE_STRUCT(TrustedServer, (), (key_id, name, http_address, rpc_address, serf_address))

/// Also the JSON of /v1/cluster/credentials and of `credentials_file`. Nothing in it is secret.
struct Credentials {
  std::uint64_t index = 0;  // of the last change in the state
  std::string key_id{};
  std::string name{};
  bool server = false;
  std::string region{};
  std::string certificate{};  // followed by the cross certificates, newest first
  WallTime expiration_time{};
  Duration certificate_ttl{};
  std::string authorities{};  // the trusted CAs
  std::vector<TrustedServer> servers{};
  std::vector<std::string> revoked{};   // key IDs
  std::uint64_t newest_generation = 0;  // the highest number that this machine has met
};
BOOST_DESCRIBE_STRUCT(Credentials, (),
                      (index, key_id, name, server, region, certificate, expiration_time, certificate_ttl, authorities,
                       servers, revoked, newest_generation))

/// Requires a managed cluster.
Credentials credentials_of(const state::State& state, const model::ClusterMember& member);
std::optional<Credentials> parse_credentials(std::string_view json);
std::string credentials_text(const Credentials& credentials);
/// The files that store them, in the order in which they must be written.
std::vector<world::FileContents> files_of(const Credentials& credentials);

/// The other side of a TLS handshake, which has proved that it has the key.
struct Peer {
  explicit Peer(std::string shown);
  std::string chain;
  std::string key_id;  // empty if it showed no certificate
  std::string common_name;
  model::ClusterGeneration generation;  // that its certificate claims
};
/// Returns the peer's role_name(), or why it is refused. `state` is null on a client.
std::expected<std::string, std::string> admit(const Credentials& own, const state::State* state, const Peer& peer);

}  // namespace core::trust
