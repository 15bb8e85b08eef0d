// Handles TLS and plaintext RPC connections, and switches between them while calls are in flight.
#include <utility>

#include "core/agent/rpc/transport.hpp"

namespace core::agent {

using wire::rpc::Envelope;
using wire::rpc::Failure;
using wire::rpc::FailureCode;

namespace {

// Time for a peer to finish sending after it is asked to reconnect.
constexpr Duration time_to_reconnect = 10s;
// How long a replaced connection stays open, because the peer may keep using it until the peer sees the new connection.
constexpr Duration time_to_replace = 5s;
constexpr Duration rejection_log_interval = 10s;
constexpr std::size_t max_refusals_told = 64;

}  // namespace

world::Effect Transport::opening(ConnectionId id, const Connection& connection) const {
  if (connection.tls) return world::OpenTlsStream{id, connection.peer};
  return world::OpenStream{id, connection.peer};
}

void Transport::expect_region(const Address& to, const std::string& region) {
  if (region == config_.hello.region)
    regions_.erase(to);
  else
    regions_[to] = region;
}

bool Transport::secured(Now now, const world::StreamSecured& what, std::vector<Output>& out, world::Effects& effects) {
  const auto found = connections_.find(what.stream);
  if (found == connections_.end()) return false;
  Connection& connection = found->second;
  connection.tls = true;
  connection.names = what.names;
  connection.watch.began(now.instant);
  std::string why = what.problem;
  if (why.empty() && !connection.accepted && config_.tls.verify_names) {
    const auto other = regions_.find(connection.peer);
    why = not_a_server_of(other == regions_.end() ? config_.hello.region : other->second, what.names);
  }
  if (!why.empty()) {
    if (!connection.accepted) refused_by_.refused(now, connection.peer, why);
    // Send the peer only the reason for the rejection, so that the peer can log it.
    effects.push_back(
        world::SendStream{what.stream, (connection.ready ? "" : std::string(1, wire::rpc::protocol_byte)) +
                                           encode_frame(Envelope{{}, true, Failure{why, FailureCode::refused}})});
    refuse(now, what.stream, why, out, effects);
    return true;
  }
  if (connection.accepted) return true;
  connection.ready = true;
  effects.push_back(world::SendStream{what.stream, std::exchange(connection.waiting, {})});
  return true;
}

bool Transport::speaks_plain(const world::StreamClosed& what, world::StreamId& next_stream, world::Effects& effects) {
  const auto found = connections_.find(what.stream);
  if (found == connections_.end() || !config_.tls.upgrade) return false;
  if (found->second.accepted || !found->second.tls || !found->second.reached || found->second.ready) return false;
  Connection connection = std::move(found->second);
  connections_.erase(found);
  const ConnectionId id = next_stream;
  next_stream.value += 4;
  connection.tls = false;
  for (const wire::rpc::CallId call : connection.calls) pending_.at(call).connection = id;
  opened_[connection.peer] = id;
  watched_.erase(what.stream);
  watched_.insert(id);
  effects.push_back(world::Logged{world::LogLevel::info,
                                  "nomad.rpc",
                                  "server does not support TLS yet, falling back to plaintext (tls.rpc_upgrade_mode)",
                                  {{"server", connection.peer.text()}, {"error", what.reason}}});
  effects.push_back(opening(id, connection));
  connections_.emplace(id, std::move(connection));
  return true;
}

std::string Transport::not_protected(const Connection& connection) const {
  if (connection.tls || !connection.accepted || !config_.tls.enabled || config_.tls.upgrade) return {};
  // A connection opened before TLS was required may finish its calls.
  return connection.greeted ? "" : "non-TLS connection attempted: this agent requires TLS (tls.rpc)";
}

std::string Transport::why_not_heard(Now now, const Connection& connection, const Envelope& what) const {
  if (what.reply) return {};
  const bool belongs_to_older =
      base::holds_alternative<wire::rpc::Cancel>(what.body) || base::holds_alternative<wire::rpc::ApiMore>(what.body);
  if (now.instant >= connection.plain_until && !belongs_to_older)
    return "this agent now requires TLS (tls.rpc), and the peer did not reconnect in time";
  return may_not_say(connection.role, what.body);
}

bool Transport::is_news(Now now, const Connection& connection, const std::string& what) {
  const std::string key = connection.peer.ip_text() + ' ' + what;
  if (const auto told = told_.find(key); told != told_.end() && now.instant < told->second) return false;
  if (told_.size() >= max_refusals_told) told_.clear();
  told_[key] = now.instant + rejection_log_interval;
  return true;
}

void Transport::set_tls(Now now, const world::RpcTls& tls, std::vector<Output>& out, world::Effects& effects) {
  config_.tls = tls;
  refused_by_.clear();
  if (!tls.enabled) return;
  std::vector<ConnectionId> plain;
  for (auto& [id, connection] : connections_)
    if (!connection.tls && (connection.accepted ? connection.greeted : connection.ready)) plain.push_back(id);
  for (const ConnectionId id : plain) {
    Connection& connection = connections_.at(id);
    if (!connection.accepted) {
      retire(now, id, out);
    } else if (!tls.upgrade) {
      connection.plain_until = now.instant + time_to_reconnect;
      send(id, Envelope{{}, false, wire::rpc::NewConnectionWanted{}}, effects);
    }
  }
}

void Transport::retire(Now now, ConnectionId id, std::vector<Output>& out) {
  Connection& connection = connections_.at(id);
  if (connection.retired_until) return;
  connection.retired_until = now.instant + time_to_replace;
  opened_.erase(connection.peer);
  out.push_back(Replaced{connection.peer});
}

void Transport::close_when_done(Now now, ConnectionId id, std::vector<Output>& out, world::Effects& effects) {
  const auto found = connections_.find(id);
  if (found == connections_.end() || !found->second.retired_until) return;
  if (!found->second.owes_nothing() || now.instant < *found->second.retired_until) return;
  effects.push_back(world::CloseStream{id});
  drop(id, "replaced by another connection", out);
}

}  // namespace core::agent
