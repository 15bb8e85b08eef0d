#include "core/agent/rpc/node_paths.hpp"

#include <concepts>
#include <string_view>
#include <utility>

#include "core/crypto/token.hpp"
#include "core/server/membership/membership.hpp"

namespace core::agent {
namespace {

// Returns the node ID and credential in a call, or empty strings if it has none.
std::pair<std::string_view, std::string_view> credential_in(const wire::rpc::Body& call) {
  return base::visit(
      []<class T>(const T& body) -> std::pair<std::string_view, std::string_view> {
        if constexpr (std::same_as<T, wire::rpc::NodeRegister>) {
          if (body.node != nullptr) return {body.node->id, body.node->secret_id};
        } else if constexpr (requires { body.node_id + body.secret_id; }) {
          return {body.node_id, body.secret_id};
        }
        return {};
      },
      call);
}

}  // namespace

void NodePaths::claimed(ConnectionId connection, const wire::rpc::Hello& hello) {
  lost(connection);
  claims_[connection] = {hello.node_id, hello.name + '.' + hello.region, "", ""};
  by_node_[hello.node_id].push_back(connection);
}

// Ignores a credential unless it belongs to the node named in the connection's Hello. Credentials of other nodes arrive
// when a server forwards a client's call to the leader.
void NodePaths::heard(ConnectionId connection, const wire::rpc::Body& call, WallTime now) {
  const auto [node_id, shown] = credential_in(call);
  if (shown.empty() || shown.size() > crypto::longest_token) return;
  const auto found = claims_.find(connection);
  if (found == claims_.end() || found->second.node_id != node_id || found->second.shown == shown) return;
  found->second.shown = shown;
  // Verify now, before the identity expires. If this server does not know the node yet, find() tries again.
  is_proved(found->second, now);
}

void NodePaths::lost(ConnectionId connection) {
  const auto claim = claims_.extract(connection);
  if (claim.empty()) return;
  const auto paths = by_node_.find(claim.mapped().node_id);
  std::erase(paths->second, connection);
  if (paths->second.empty()) by_node_.erase(paths);
}

bool NodePaths::add_credential(ConnectionId connection, wire::rpc::AllocsWanted& call) const {
  const auto found = claims_.find(connection);
  if (found == claims_.end() || found->second.node_id.empty() || found->second.shown.empty()) return false;
  call.node_id = found->second.node_id;
  call.secret_id = found->second.shown;
  return true;
}

bool NodePaths::is_proved(Claim& claim, WallTime now) {
  const auto node = server_->state().node(claim.node_id);
  if (node == nullptr || claim.shown.empty()) return false;
  if (claim.proved != node->secret_id && server_.is_client_of(*node, claim.shown, now)) claim.proved = node->secret_id;
  return claim.proved == node->secret_id;
}

std::optional<ConnectionId> NodePaths::find(const std::string& node_id, WallTime now) {
  const auto paths = by_node_.find(node_id);
  if (!server_ || paths == by_node_.end()) return std::nullopt;
  for (auto connection = paths->second.rbegin(); connection != paths->second.rend(); ++connection)
    if (is_proved(claims_.at(*connection), now)) return *connection;
  return std::nullopt;
}

std::optional<Address> NodePaths::server_of(const std::string& node_id) const {
  const auto paths = by_node_.find(node_id);
  if (!server_ || paths == by_node_.end() || server_->gossip() == nullptr || server_->raft() == nullptr)
    return std::nullopt;
  for (const ConnectionId connection : paths->second)
    for (const gossip::Member& member : server_->gossip()->members()) {
      const auto peer = member.name() == claims_.at(connection).member_name ? server::server_of(member) : std::nullopt;
      if (peer && peer->id != server_->id() && server_->raft()->configuration().contains(peer->id)) return peer->rpc;
    }
  return std::nullopt;
}

}  // namespace core::agent
