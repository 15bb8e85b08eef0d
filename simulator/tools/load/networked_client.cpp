#include "simulator/tools/load/networked_client.hpp"

#include <algorithm>
#include <utility>
#include <variant>

namespace simulator::load {

namespace rpc = core::wire::rpc;
namespace world = core::world;

NetworkedClient::~NetworkedClient() {
  for (const auto& [socket, connection] : connections_) around_.sockets.close(socket);
}

void NetworkedClient::handle(core::Now now, const world::Event& event, world::Effects& effects) {
  world::Effects said;
  const bool is_only_for_sockets =
      core::base::holds_alternative<world::Woken>(event) && !arrived_.empty() && agent_.deadline() > now.instant;
  for (const world::Event& one : std::exchange(arrived_, {})) agent_.handle(now, one, said);
  if (!is_only_for_sockets) agent_.handle(now, event, said);
  for (world::Effect& effect : said)
    if (!carry_out(effect)) effects.push_back(std::move(effect));
}

bool NetworkedClient::carry_out(const world::Effect& effect) {
  if (const auto* const wanted = core::base::get_if<world::OpenStream>(&effect)) {
    open(*wanted);
  } else if (const auto* const send = core::base::get_if<world::SendStream>(&effect)) {
    const auto found = find(send->stream);
    if (found == connections_.end()) return true;
    note_sent(found->second, send->bytes);
    around_.sockets.send(found->first, send->bytes);
  } else if (const auto* const close = core::base::get_if<world::CloseStream>(&effect)) {
    const auto found = find(close->stream);
    if (found == connections_.end()) return true;
    if (found->second.is_answered) around_.limits.given_up(found->second.server);
    around_.sockets.close(found->first);
    forget(found);
  } else if (const auto* const line = core::base::get_if<world::Logged>(&effect)) {
    around_.tally.note(*line);
  } else if (const auto* const check = core::base::get_if<world::CallHttp>(&effect);
             check != nullptr && check->url.ends_with("/flap")) {
    if (failed_last_.erase(check->url) != 0) return false;
    failed_last_.insert(check->url);
    arrived_.emplace_back(world::HttpAnswered{.token = check->token, .status = 503});
  } else {
    return false;
  }
  return true;
}

void NetworkedClient::open(const world::OpenStream& open) {
  if (const auto socket = around_.sockets.open(open.to, *this))
    connections_.emplace(*socket, Connection{.stream = open.stream, .server = open.to, .opened = wall_clock()});
  else
    arrived_.emplace_back(world::StreamClosed{open.stream, socket.error()});
}

void NetworkedClient::note_sent(Connection& connection, std::string_view bytes) {
  std::vector<rpc::Envelope> calls;
  core::check(connection.sent.read(bytes, calls).has_value(), "the RPC frames that a client sends must be valid");
  for (const rpc::Envelope& call : calls) {
    if (core::base::holds_alternative<rpc::NodeRegister>(call.body)) connection.registration = call.call;
    if (core::base::holds_alternative<rpc::NodeAllocsWanted>(call.body)) set_watch(connection, call.call);
    if (!core::base::holds_alternative<rpc::NodeHeartbeat>(call.body)) continue;
    if (connection.heartbeat != CallId{}) ++around_.tally.heartbeats_failed;  // the previous heartbeat was abandoned
    connection.heartbeat = call.call;
    connection.heartbeat_sent = wall_clock();
  }
}

void NetworkedClient::note_received(Connection& connection, std::string_view bytes, core::WallTime arrived) {
  if (!std::exchange(connection.is_answered, true)) around_.limits.answered(connection.server);
  std::vector<rpc::Envelope> replies;
  if (!connection.received.read(bytes, replies)) return;  // the agent logs the error and closes the stream
  for (const rpc::Envelope& reply : replies) {
    if (!reply.reply || reply.call == CallId{}) continue;
    const bool is_heard = core::base::holds_alternative<rpc::NodeHeard>(reply.body);
    if (reply.call == connection.watch) set_watch(connection, {});
    if (reply.call == connection.registration && is_heard && !std::exchange(is_registered_, true))
      ++around_.tally.registered;
    if (reply.call != connection.heartbeat) continue;
    connection.heartbeat = {};
    if (is_heard)
      around_.tally.heartbeats.push_back(std::max(arrived - connection.heartbeat_sent, core::Duration{}));
    else
      ++around_.tally.heartbeats_failed;
  }
}

void NetworkedClient::set_watch(Connection& connection, CallId call) {
  if (watches_ > 0) --around_.tally.watching;
  if (std::exchange(connection.watch, call) != CallId{}) --watches_;
  if (call != CallId{}) ++watches_;
  if (watches_ > 0) ++around_.tally.watching;
}

void NetworkedClient::forget(Connections::iterator connection) {
  if (connection->second.heartbeat != CallId{}) ++around_.tally.heartbeats_failed;
  set_watch(connection->second, {});
  connections_.erase(connection);
}

NetworkedClient::Connections::iterator NetworkedClient::find(world::StreamId stream) {
  return std::ranges::find_if(connections_, [&](const auto& one) { return one.second.stream == stream; });
}

void NetworkedClient::tell(world::Event event) {
  arrived_.push_back(std::move(event));
  if (arrived_.size() == 1) around_.world.clock_changed(node_);  // makes the simulation call deadline() again
}

void NetworkedClient::connected(Sockets::Socket socket) {
  tell(world::StreamConnected{connections_.at(socket).stream});
}

void NetworkedClient::received(Sockets::Socket socket, std::string_view bytes, core::WallTime arrived) {
  Connection& connection = connections_.at(socket);
  note_received(connection, bytes, arrived);
  tell(world::StreamReceived{connection.stream, std::string(bytes)});
}

void NetworkedClient::closed(Sockets::Socket socket, std::string reason) {
  const auto found = connections_.find(socket);
  const Connection& connection = found->second;
  if (connection.is_answered) ++around_.tally.connections_lost;
  if (!reason.starts_with("connect: Connection refused"))
    around_.limits.closed(wall_clock(), connection.server, connection.opened, connection.is_answered);
  tell(world::StreamClosed{connection.stream, std::move(reason)});
  forget(found);
}

}  // namespace simulator::load
