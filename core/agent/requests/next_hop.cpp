#include "core/agent/requests/next_hop.hpp"

#include <utility>

#include "core/server/membership/membership.hpp"

namespace core::agent {
namespace {

constexpr std::size_t max_servers_tried = 4;

}  // namespace

void NextHop::send(Turn& turn, ApiRequest request, const Forwarder::Target& target, std::size_t next) {
  forwarder_.forward(turn, std::move(request), target,
                     [this, next](Turn& later, ApiRequest& unanswered, const wire::rpc::Failure& failure) {
                       failed(later, unanswered, failure, next);
                     });
}

void NextHop::to_server(Turn& turn, ApiRequest request, const Address& server) {
  send(turn, std::move(request), {.server = server}, 1);
}

void NextHop::on(Turn& turn, const Routed<api::ToLeader>& routed) {
  ApiRequest& request = routed.request;
  const auto leader = server_.leader_address();
  const bool must_forward = !server_ || (leader && !server_->is_leader());
  // Check the hop limit only if the request must be forwarded again. During a leadership transfer, a request can use
  // all its hops (client, follower, old leader, new leader) and must still be able to wait for the new leader to become
  // ready.
  if (must_forward && request.hops >= max_hops) return replies_.fail(turn, request.caller, 500, "No cluster leader");
  if (!server_) {
    const auto to = known_servers_.at(0);
    if (!to) return replies_.fail(turn, request.caller, 500, known_servers_.explain("No known servers"));
    // A server may answer pings but not reach the leader, and the client would notice only at its next heartbeat.
    if (forwarder_.is_stalled(turn.now.instant, *to))
      return send(turn, std::move(request), {.server = known_servers_.at(1).value_or(*to)}, 0);
    return to_server(turn, std::move(request), *to);
  }
  if (must_forward) return send(turn, std::move(request), {.server = leader, .is_leader = true}, 1);
  if (held_.can_hold(turn.now, request)) return held_.until_leader(turn.now, std::move(request));
  replies_.fail(turn, request.caller, 500,
                server_->is_leader() && !held_.is_full() ? "Not ready to serve consistent reads" : "No cluster leader");
}

void NextHop::on(Turn& turn, const Routed<api::ToNode>& routed) {
  ApiRequest& request = routed.request;
  const bool is_searched_for = !request.node_id.empty();  // the forwarding server is searching for the node
  request.node_id = routed.what.node_id;
  if (const auto path = node_paths_.find(request.node_id, turn.now.wall); path && rpc_.connections().is_open(*path))
    return send(turn, std::move(request), {.node = *path}, max_servers_tried);
  // Another server may have a connection to the node. Do not forward the request if its sender is already trying each
  // server in turn.
  const bool may_forward = request.hops == 0 || (server_ && (!is_searched_for || !request.request.forwarded));
  if (!may_forward) return replies_.no_path_to_node(turn, request.caller);
  if (const auto likely = node_paths_.server_of(request.node_id))
    return send(turn, std::move(request), {.server = likely}, 0);
  if (const auto first = known_servers_.at(0)) return to_server(turn, std::move(request), *first);
  replies_.no_path_to_node(turn, request.caller);
}

void NextHop::on(Turn& turn, const Routed<api::ToServer>& routed) {
  for (const gossip::Member& member : server_->gossip()->members()) {
    const auto found = member.name() == routed.what.name ? server::server_of(member) : std::nullopt;
    if (found && found->alive() && routed.request.hops < max_hops)
      return to_server(turn, std::move(routed.request), found->rpc);
  }
  replies_.fail(turn, routed.request.caller, 500, "No path to server " + routed.what.name);
}

void NextHop::failed(Turn& turn, ApiRequest& request, const wire::rpc::Failure& failure, std::size_t next) {
  // The request may have been applied. Do not reply "No path to node", because the caller would then resend it through
  // another server.
  if (!may_send_again(request, failure)) return replies_.fail(turn, request.caller, 500, failure.message);
  const bool is_for_node = !request.node_id.empty();
  // Hold the request and retry, because a new leader is usually elected soon after the old one becomes unreachable.
  if (!is_for_node && held_.can_hold(turn.now, request))
    return held_.retry_after(turn.now, std::move(request), Held::retry_pause);
  if (const auto to = next < max_servers_tried ? known_servers_.at(next) : std::nullopt)
    return send(turn, std::move(request), {.server = to}, next + 1);
  if (is_for_node) return replies_.no_path_to_node(turn, request.caller);
  replies_.fail(turn, request.caller, 500, known_servers_.explain(failure.message));
}

}  // namespace core::agent
