#include "core/agent/rpc/inbox.hpp"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

namespace core::agent {

bool Inbox::work(Turn& turn) {
  rpc_.deliver_own();
  if (!rpc_.has_output()) return false;
  Transport::Output output = rpc_.take_output();
  base::visit([&](auto& what) { take(turn, what); }, output);
  return true;
}

void Inbox::take(Turn& turn, Transport::Answered& answered) { rpc_.deliver(turn, std::move(answered)); }

void Inbox::take(Turn&, Transport::Identified& identified) {
  node_paths_.claimed(identified.connection, identified.hello);
}

void Inbox::take(Turn& turn, Transport::Replaced& replaced) { rpc_.open(turn, replaced.address); }

void Inbox::take(Turn& turn, Transport::Lost& lost) {
  node_paths_.lost(lost.connection);
  std::erase(raft_connections_, lost.connection);
  // Servers call a client over the connection that it has dialled, so any connection may have callers.
  turn.notify(CallersLeft{.connection = lost.connection});
  if (lost.accepted) {
    if (server_) server_.feed(turn, server::AskerLost{lost.connection});
  } else if (server_ && lost.address) {
    server_.feed(turn, server::PeerLost{*lost.address});
  }
}

void Inbox::take(Turn& turn, Transport::Asked& asked) {
  const Caller caller{.connection = asked.connection, .call = asked.call};
  if (auto* forwarded = base::get_if<wire::rpc::ApiForward>(&asked.body)) return take_request(turn, caller, *forwarded);
  if (const auto* wanted = base::get_if<wire::rpc::TokenWanted>(&asked.body))
    return identities_.serve(turn, caller, *wanted);
  if (base::holds_alternative<wire::rpc::Cancel>(asked.body)) return turn.notify(CallersLeft{.one = caller});
  if (auto* more = base::get_if<wire::rpc::ApiMore>(&asked.body))
    return turn.notify(CallerSent{caller, std::move(more->message.data)});
  if (refuse_other_region(turn, asked)) return;
  if (base::holds_alternative<wire::rpc::GossipKeysWanted>(asked.body)) return turn.notify(GossipKeysAsked{caller});
  if (auto* carried = base::get_if<wire::rpc::RaftCarried>(&asked.body)) {
    constexpr std::size_t max_raft_connections = 32;
    if (raft_connections_.size() < max_raft_connections && std::ranges::count(raft_connections_, asked.connection) == 0)
      raft_connections_.push_back(asked.connection);
    if (server_) server_.feed(turn, server::RaftReceived{std::move(*carried)});
    return;
  }
  if (!server_)
    return rpc_.reply(turn, asked.connection, asked.call,
                      wire::rpc::Failure{"Server only endpoint", wire::rpc::FailureCode::unavailable});
  node_paths_.heard(asked.connection, asked.body, turn.now.wall);
  // An earlier client then starts over with a list of its allocations, which presents its credential.
  if (auto* const wanted = base::get_if<wire::rpc::AllocsWanted>(&asked.body);
      wanted != nullptr && wanted->node_id.empty() && !rpc_.connections().may_be_server(asked.connection) &&
      !node_paths_.add_credential(asked.connection, *wanted))
    return rpc_.reply(turn, asked.connection, asked.call,
                      wire::rpc::Failure{"rpc error: no node has authenticated on this connection",
                                         wire::rpc::FailureCode::unavailable});
  server_.feed(turn, server::Asked{asked.connection, asked.call, std::move(asked.body)});
}

void Inbox::take_request(Turn& turn, const Caller& caller, wire::rpc::ApiForward& forwarded) {
  const bool body_follows = forwarded.method == admit_method;
  ApiRequest request{.caller = caller,
                     .request = {.method = body_follows ? "PUT" : std::move(forwarded.method),
                                 .target = std::move(forwarded.target),
                                 .headers = std::move(forwarded.headers),
                                 .body = std::move(forwarded.body),
                                 .body_follows = body_follows},
                     .node_id = std::move(forwarded.node_id),
                     .hops = forwarded.hops,
                     .asked = turn.now.instant};
  // A request from another region is treated as a user request, because this region has not checked it yet. The
  // exception is a stream for a release 0.1 agent, which does not acknowledge parts.
  const std::string region = rpc_.connections().region_of(caller.connection);
  const bool is_from_other_region = server_ && !region.empty() && region != config_.region;
  const bool is_user_request = is_from_other_region && (api::waits(request.request) != api::Waits::for_its_reader ||
                                                        request.request.headers.contains(paced_header));
  request.request.forwarded = !is_user_request;
  // A request that names a node is relayed without an ACL check, so only a server of this region may name one. Other
  // requests are checked here, and their handler finds the node.
  if (server_ && (is_from_other_region || !rpc_.connections().may_be_server(caller.connection)))
    request.node_id.clear();
  // A client connects only to servers, and they have checked the caller's rights.
  request.request.trusted = !server_ && rpc_.connections().is_ours(caller.connection);
  turn.route(std::move(request));
}

// Rejects an RPC from another region, and returns true if it did. Only API requests and pings may cross regions.
bool Inbox::refuse_other_region(Turn& turn, const Transport::Asked& asked) {
  const std::string& region = rpc_.connections().region_of(asked.connection);
  if (region.empty() || region == config_.region) return false;
  if (base::holds_alternative<wire::rpc::RaftPeersWanted>(asked.body)) return false;
  const std::string why =
      fmt::format("this agent is in region \"{}\", but the caller is in region \"{}\"", config_.region, region);
  // Do not use `refused`, because the caller may know another server in its own region.
  if (asked.call != wire::rpc::CallId{})
    rpc_.reply(turn, asked.connection, asked.call,
               wire::rpc::Failure{"rpc error: " + why, wire::rpc::FailureCode::unavailable});
  wrong_region_.log(turn,
                    {world::LogLevel::error, "nomad.rpc", "rejecting an RPC from another region", {{"error", why}}});
  return true;
}

void Inbox::add_metrics(Now, std::vector<base::Metric>& out) const {
  out.push_back(base::Metric::counter_of("nomad.rpc.wrong_region", wrong_region_.count()));
}

}  // namespace core::agent
