// What comes of RPC connections: calls of other agents, answers to ours, and their ends.
#include <utility>

#include "core/agent/impl.hpp"

namespace core::agent {

void Agent::Impl::take(Now now, Transport::Output& output, world::Effects& effects) {
  std::visit(
      [&]<class T>(T& what) {
        if constexpr (std::same_as<T, Transport::Asked>) {
          asked(now, what, effects);
        } else if constexpr (std::same_as<T, Transport::Answered>) {
          const auto found = calls_.find(what.call);
          if (found == calls_.end()) return;
          if (const auto* of_server = std::get_if<OfServer>(&found->second)) {
            const auto call = of_server->call;
            calls_.erase(found);
            feed_server(now, server::Answered{call, std::move(what.body)}, effects);
          } else if (const auto* of_client = std::get_if<OfClient>(&found->second)) {
            const auto call = of_client->call;
            calls_.erase(found);
            feed_client(now, client::Replied{call, std::move(what.body)}, effects);
          } else if (std::holds_alternative<OfIdentity>(found->second)) {
            identity_told(now, what, effects);
          } else if (const auto* relay = std::get_if<OfRelay>(&found->second)) {
            transport_.reply(relay->connection, relay->call, std::move(what.body), false, effects);
            calls_.erase(found);
          } else {
            forwarded_answered(now, what, effects);
          }
        } else if constexpr (std::same_as<T, Transport::Identified>) {
          node_paths_.claimed(what.connection, what.hello);
        } else if constexpr (std::same_as<T, Transport::Replaced>) {
          transport_.open(what.address, next_stream_, effects);
        } else if constexpr (std::same_as<T, Transport::Lost>) {
          node_paths_.lost(what.connection);
          if (what.accepted) {
            // Streams to whoever was on the other side have nobody to go to.
            std::vector<Caller> callers;
            for (const auto& [caller, monitor] : monitors_)
              if (caller.connection == what.connection) callers.push_back(caller);
            for (const auto& [caller, follow] : event_follows_)
              if (caller.connection == what.connection) callers.push_back(caller);
            for (const auto& [id, follow] : follows_)
              if (follow.caller.connection == what.connection) callers.push_back(follow.caller);
            for (const Caller& caller : blocking_.of(what.connection)) callers.push_back(caller);
            for (const Caller& caller : computations_.of(what.connection)) callers.push_back(caller);
            for (const Held& held : held_)
              if (held.request.caller.connection == what.connection) callers.push_back(held.request.caller);
            for (const auto& [ticket, awaited] : awaited_)
              if (awaited.caller.connection == what.connection) callers.push_back(awaited.caller);
            for (const auto& [token, one] : inspections_)
              if (one.caller.connection == what.connection) callers.push_back(one.caller);
            for (const auto& [id, caller] : sessions_)
              if (caller.connection == what.connection) callers.push_back(caller);
            for (const auto& [id, call] : calls_)
              if (const auto* of = std::get_if<OfRequest>(&call))
                if (of->request.caller.connection == what.connection) callers.push_back(of->request.caller);
            for (const Caller& caller : callers) cancelled(caller, effects);
            if (server_) feed_server(now, server::AskerLost{what.connection}, effects);
          } else if (server_ && what.address) {
            feed_server(now, server::PeerLost{*what.address}, effects);
          }
        }
      },
      output);
}

void Agent::Impl::asked(Now now, const Transport::Asked& asked, world::Effects& effects) {
  if (const auto* forwarded = std::get_if<wire::rpc::ApiForward>(&asked.body)) {
    ApiRequest request{.caller = {{}, asked.connection, asked.call},
                       .request = {forwarded->method, forwarded->target, forwarded->headers, forwarded->body, true},
                       .node_id = forwarded->node_id,
                       .hops = forwarded->hops,
                       .asked = now.instant};
    request.request.body_follows = forwarded->method == admit_method;
    if (request.request.body_follows) request.request.method = "PUT";
    // From another region it comes as from a user: nobody here has looked at it yet. An agent of the first release does
    // not tell what its reader has taken, as users do.
    const std::string region = transport_.region_of(asked.connection);
    const bool is_a_users =
        server_ && !region.empty() && region != config_.region &&
        (api::waits(request.request) != api::Waits::for_its_reader || request.request.headers.contains(paced_header));
    request.request.forwarded = !is_a_users;
    // Whoever a client connects to has asked for it. Nobody but servers is connected to.
    request.request.trusted = !server_ && transport_.is_ours(asked.connection);
    return route(now, std::move(request), false, effects);
  }
  if (const auto* wanted = std::get_if<wire::rpc::TokenWanted>(&asked.body))
    return tell_identity(now, asked, *wanted, effects);
  if (std::holds_alternative<wire::rpc::Cancel>(asked.body))
    return cancelled({{}, asked.connection, asked.call}, effects);
  if (const auto* more = std::get_if<wire::rpc::ApiMore>(&asked.body))
    return heard_from_caller(now, {{}, asked.connection, asked.call}, more->message.data, effects);
  if (refused_for_its_region(now, asked, effects)) return;
  if (const auto* carried = std::get_if<wire::rpc::RaftCarried>(&asked.body)) {
    if (server_) feed_server(now, server::RaftReceived{*carried}, effects);
    return;
  }
  if (server_) node_paths_.heard(asked.connection, asked.body, *server_, now.wall);
  if (server_)
    feed_server(now, server::Asked{asked.connection, asked.call, asked.body}, effects);
  else
    transport_.reply(asked.connection, asked.call, wire::rpc::Failure{"Server only endpoint"}, false, effects);
}

}  // namespace core::agent
