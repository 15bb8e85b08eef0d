// The node identity, a token that the servers sign at registration and renew in heartbeats. If the token is missing or
// was rejected, the node authenticates with its secret.
#pragma once

#include <string>

#include "core/client/node/local_node.hpp"
#include "core/client/store.hpp"

namespace core::client {

class NodeIdentity {
 public:
  NodeIdentity(Calls& calls, const Store& store, const LocalNode& node) : store_(store), node_(node), calls_(calls) {}

  using Hooks = parts::Hooks<ClientStarted, IdentityRenewalWanted, NodeIdsInUse>;
  void on(Turn& turn, const ClientStarted& started);
  void on(Turn& turn, const IdentityRenewalWanted&);
  void on(Turn& turn, const NodeIdsInUse&) { take(turn.now, "", {}); }

  /// Stores the identity token from a server response. `token` is "" if the response had none.
  void signed_by_server(Turn& turn, const std::string& token);
  /// Returns true if `code` means that the identity was rejected. The secret is then used until a new identity is
  /// signed.
  bool note_refusal(wire::rpc::FailureCode code);

  /// Empty until an identity is issued.
  const std::string& token() const { return token_; }
  const std::string& credential() const { return is_accepted_ ? token_ : node_.get().secret_id; }
  /// True if the next registration or heartbeat should request a new identity.
  bool wants_renewal(Now now) const { return !is_accepted_ || renewal_requested_ || renew_at_ <= now.instant; }
  Instant renew_at() const { return renew_at_; }

 private:
  void take(Now now, std::string token, Duration age);

  const Store& store_;
  const LocalNode& node_;
  Calls::Owner calls_;
  std::string token_;
  bool is_accepted_ = false;        // a token exists and no server has rejected it
  bool renewal_requested_ = false;  // an operator requested a renewal
  Instant renew_at_ = Instant::never();
};

}  // namespace core::client
