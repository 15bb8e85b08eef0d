// Which connection leads to which node. Requests for a node carry its operator's token, so the node ID that a
// connection names in its Hello is only a claim. It becomes a path when the node's secret or identity was shown on that
// same connection, in any of the calls that clients make all the time.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "core/agent/halves/server_half.hpp"

namespace core::agent {

class NodePaths {
 public:
  explicit NodePaths(ServerHalf& server) : server_(server) {}

  void claimed(ConnectionId connection, const wire::rpc::Hello& hello);
  /// A call came on the connection.
  void heard(ConnectionId connection, const wire::rpc::Body& call, WallTime now);
  void lost(ConnectionId connection);

  /// The newest connection that is proved to be the node's. Nothing without a server.
  std::optional<ConnectionId> find(const std::string& node_id, WallTime now);
  /// The address of a server that says it is this node, too. Such a server need not show the node's secret to others.
  /// The request goes to its own RPC address, so a false claim misleads nobody.
  std::optional<Address> server_of(const std::string& node_id) const;

 private:
  struct Claim {
    std::string node_id;
    std::string member_name;
    std::string shown;   // last, as the node's secret or identity
    std::string proved;  // the secret that the node had when `shown` was found good
  };
  bool is_proved(Claim& claim, WallTime now);

  ServerHalf& server_;
  std::map<ConnectionId, Claim> claims_;
  std::map<std::string, std::vector<ConnectionId>> by_node_;  // the newest last
};

}  // namespace core::agent
