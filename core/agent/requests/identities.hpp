// Resolves token secrets to identities. A server reads its state, and a client queries its servers.
//
// A follower sends unknown tokens to the leader, because they may be newer than its state. A client caches results for
// `acl.token_ttl`, and longer while no server responds. A token is rejected only if a server rejected it, never because
// no server was reachable.
#pragma once

#include <cstddef>
#include <expected>
#include <map>
#include <optional>
#include <string>

#include "core/agent/requests/held.hpp"
#include "core/agent/rpc/known_servers.hpp"
#include "core/api/acl/identity.hpp"

namespace core::agent {

class Identities {
 public:
  using Who = std::expected<api::Identity, std::string>;

  Identities(const Config& config, const ServerHalf& server, Rpc& rpc, const KnownServers& known_servers,
             Replies& replies, Held& held)
      : config_(config), server_(server), rpc_(rpc), known_servers_(known_servers), replies_(replies), held_(held) {}

  /// Implements api::View::identity. Returns nullopt if a server must be queried (api::AskIdentity).
  std::optional<Who> find(const std::string& secret, Now now);
  /// Resolves the secret from the local state only.
  Who in_state(const std::string& secret, WallTime now) { return made_.of(server_->state(), secret, now); }
  /// Serves another agent's token lookup.
  void serve(Turn& turn, const Caller& caller, const wire::rpc::TokenWanted& wanted);

  using Hooks = parts::Hooks<Routed<api::AskIdentity>>;
  void on(Turn& turn, const Routed<api::AskIdentity>& routed);

 private:
  struct Lookup {
    ApiRequest request;  // the request waiting for the lookup
    std::string secret;
    std::size_t attempt = 0;
  };
  struct Told {
    Who who;
    Instant until;
  };

  /// Returns the leader's address if this server is a follower and does not have the token in its state.
  std::optional<Address> leader_to_ask(const std::string& secret) const;
  void ask(Turn& turn, const Address& server, Lookup lookup);
  void answered(Turn& turn, Lookup& lookup, const wire::rpc::Body& body);
  void unanswered(Turn& turn, Lookup& lookup, const std::string& error);
  void remember(const std::string& secret, Who who, Instant until);
  Instant valid_until(Now now) const;

  const Config& config_;
  const ServerHalf& server_;
  Rpc& rpc_;
  const KnownServers& known_servers_;
  Replies& replies_;
  Held& held_;
  api::Identities made_;
  std::map<std::string, Told> cache_;  // by secret
};

}  // namespace core::agent
