// Who holds which secret: what a server knows from its state, and a client from its servers.
#pragma once

#include <expected>
#include <map>
#include <optional>
#include <string>
#include <string_view>

#include "core/api/acl/identity.hpp"
#include "core/base/address.hpp"

namespace core::server {
class Server;
}

namespace core::agent {

/// The leader's address, if `server` follows one and has refused a token because it does not know it. The token may be
/// newer than the follower's state, so the leader has the last word.
std::optional<Address> leader_to_ask(const server::Server& server, std::string_view refusal);

class KnownIdentities {
 public:
  using Told = std::expected<api::Identity, std::string>;

  Told of(const state::State& state, const std::string& secret, WallTime now) { return made_.of(state, secret, now); }

  /// The same at a server. Nothing: the leader has to be asked.
  std::optional<Told> at(const server::Server& server, const std::string& secret, Now now);

  /// Nothing: no server has told, or not lately enough. A token that has expired since is refused.
  std::optional<Told> told(const std::string& secret, Now now) const;
  void tell(const std::string& secret, Told who, Instant until);
  /// Goes by what is known for a while longer, for no server answers. False: nothing is known.
  bool extend(const std::string& secret, Instant until);
  api::Identities& made() { return made_; }

 private:
  struct Entry {
    Told who;
    Instant until;
  };
  api::Identities made_;
  std::map<std::string, Entry> told_;
};

}  // namespace core::agent
