// The CAs, machines and join tokens of a managed cluster (core/trust/README.md).
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include <boost/describe/class.hpp>

#include "core/base/time.hpp"

namespace core::model {

struct CertificateAuthority {
  std::uint64_t generation = 0;     // counts from 1
  std::string certificate{};        // self-signed; all certificates and keys are PEM
  std::string cross_certificate{};  // the same, signed by its predecessor
  std::string key{};                // only the newest has one, and none in a redacted snapshot
  bool retired = false;             // agents no longer trust it
  WallTime create_time{};
};
BOOST_DESCRIBE_STRUCT(CertificateAuthority, (), (generation, certificate, cross_certificate, key, retired, create_time))

struct RevokedKey {
  std::string key_id{};
  std::uint64_t generation = 0;  // of the last CA that could sign it; the entry ends when that CA is retired
};
BOOST_DESCRIBE_STRUCT(RevokedKey, (), (key_id, generation))

/// One life of a managed cluster. Each recovery begins another; the first has the number 0 and no ID.
struct ClusterGeneration {
  std::uint64_t number = 0;
  std::string id{};  // random, so that two recoveries from one backup differ
  friend bool operator==(const ClusterGeneration&, const ClusterGeneration&) = default;
};
BOOST_DESCRIBE_STRUCT(ClusterGeneration, (), (number, id))

/// A cluster is managed if it has this row.
struct ClusterTrust {
  std::vector<CertificateAuthority> authorities{};  // oldest first; never empty
  std::vector<std::string> servers{};               // key IDs
  std::vector<RevokedKey> revoked{};
  std::string region{};
  Duration certificate_ttl{};
  std::string gossip_key{};  // encrypts gossip; in base64
  bool readmits = false;     // restored from a backup, which may lack clients that have a certificate
  std::uint64_t create_index = 0;
  std::uint64_t modify_index = 0;
  ClusterGeneration generation{};
  WallTime generation_time{};                 // when it began
  std::vector<std::string> former_servers{};  // the RPC addresses of the servers that it has left behind
  /// All keys that gossip accepts, `gossip_key` first. While it is empty, the servers' keyring files count.
  std::vector<std::string> gossip_keyring{};
  bool gossip_keyring_exposed = false;      // a removed server knows it, so the leader replaces it
  std::vector<std::string> server_names{};  // further DNS names and IP addresses in the servers' certificates
};
BOOST_DESCRIBE_STRUCT(ClusterTrust, (),
                      (authorities, servers, revoked, region, certificate_ttl, gossip_key, readmits, create_index,
                       modify_index, generation, generation_time, former_servers, gossip_keyring,
                       gossip_keyring_exposed, server_names))

/// A machine, identified by its key.
struct ClusterMember {
  std::string key_id{};      // SHA-256 of the public key, in hex
  std::string public_key{};  // DER, in base64
  std::string name{};        // its agent's; unique
  bool server = false;
  std::string http_address{};  // of a server, as IP:PORT, like the next two
  std::string rpc_address{};
  std::string serf_address{};
  std::string certificate{};
  std::uint64_t generation = 0;  // of the CA that signed it
  WallTime expiration_time{};
  WallTime renew_time{};
  std::string token_id{};     // of the join token that admitted it
  std::string accessor_id{};  // of the management token in a server's CLI
  bool leaving = false;       // a server that may no longer be a Raft peer
  std::uint64_t create_index = 0;
  std::uint64_t modify_index = 0;
  WallTime join_time{};  // not set if it joined while a server ran release 0.5.0
};
BOOST_DESCRIBE_STRUCT(ClusterMember, (),
                      (key_id, public_key, name, server, http_address, rpc_address, serf_address, certificate,
                       generation, expiration_time, renew_time, token_id, accessor_id, leaving, create_index,
                       modify_index, join_time))

struct JoinToken {
  std::string id{};  // the beginning of `secret_hash`
  std::string secret_hash{};
  bool server = false;
  std::uint64_t max_uses = 0;  // 0: no limit
  std::uint64_t uses = 0;
  WallTime expiration_time{};
  std::uint64_t create_index = 0;
  std::uint64_t modify_index = 0;
};
BOOST_DESCRIBE_STRUCT(JoinToken, (),
                      (id, secret_hash, server, max_uses, uses, expiration_time, create_index, modify_index))

}  // namespace core::model
