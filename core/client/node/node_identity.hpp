// The node's identity: a token that the servers sign at its registration, and again with heartbeats. While there is
// none, or a server has refused it, the node's secret is the credential.
#pragma once

#include <string>

#include "core/client/node/local_node.hpp"
#include "core/client/store.hpp"

namespace core::client {

class NodeIdentity {
 public:
  NodeIdentity(Calls& calls, const Store& store, const LocalNode& node) : store_(store), node_(node), calls_(calls) {}

  void on(Turn& turn, const ClientStarted& started);
  void on(Turn& turn, const IdentityRenewalWanted&);
  void on(Turn& turn, const NodeIdsInUse&) { take(turn.now, "", {}); }

  /// A server's answer had this token; "" if it had none.
  void signed_by_server(Turn& turn, const std::string& token);
  /// Whether a call failed for the identity. The secret is then used until the servers sign another.
  bool note_refusal(wire::rpc::FailureCode code);

  /// Empty: there is none yet.
  const std::string& token() const { return token_; }
  const std::string& credential() const { return is_accepted_ ? token_ : node_.get().secret_id; }
  /// The next registration or heartbeat is to ask for a new one.
  bool wants_renewal(Now now) const { return !is_accepted_ || renewal_requested_ || renew_at_ <= now.instant; }
  Instant renew_at() const { return renew_at_; }

 private:
  void take(Now now, std::string token, Duration age);

  const Store& store_;
  const LocalNode& node_;
  Calls::Owner calls_;
  std::string token_;
  bool is_accepted_ = false;        // there is one, and no server has refused it
  bool renewal_requested_ = false;  // by an operator
  Instant renew_at_ = Instant::never();
};

}  // namespace core::client
