// Maps nodes to connections. Requests for a node carry an operator's token, so the node ID in a Hello is not trusted on
// its own. A connection is used only after a regular client call on it has presented the node's secret or identity.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "core/agent/halves/server_half.hpp"

namespace core::agent {

class NodePaths {
 public:
  using Hooks = parts::Hooks<>;

  explicit NodePaths(ServerHalf& server) : server_(server) {}

  void claimed(ConnectionId connection, const wire::rpc::Hello& hello);
  /// Records the credential in a call received on the connection.
  void heard(ConnectionId connection, const wire::rpc::Body& call, WallTime now);
  void lost(ConnectionId connection);
  /// Clients before 0.6.0 send no credential with this call. Adds the last one that the connection has presented, for
  /// the server to check. Returns false if there is none.
  bool add_credential(ConnectionId connection, wire::rpc::AllocsWanted& call) const;

  /// Returns the node's newest authenticated connection. Returns nullopt if this agent is not a server.
  std::optional<ConnectionId> find(const std::string& node_id, WallTime now);
  /// Returns the address of a server that claims to run this node. That server does not need to present the node's
  /// secret, because the request goes to a known server's RPC address even if the claim is false.
  std::optional<Address> server_of(const std::string& node_id) const;

 private:
  struct Claim {
    std::string node_id;
    std::string member_name;
    std::string shown;   // the last node secret or identity presented
    std::string proved;  // the node's secret when `shown` was verified
  };
  bool is_proved(Claim& claim, WallTime now);

  ServerHalf& server_;
  std::map<ConnectionId, Claim> claims_;
  std::map<std::string, std::vector<ConnectionId>> by_node_;  // each node's connections, oldest first
};

}  // namespace core::agent
