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
  const bool is_only_for_sockets = core::base::holds_alternative<world::Woken>(event) &&
                                   (!arrived_.empty() || (light_ && !connections_.empty())) &&
                                   agent_deadline_ > now.instant;
  now_ = now.instant;
  if (light_) run_light(now);
  if (is_only_for_sockets && arrived_.empty()) return;
  for (const world::Event& one : std::exchange(arrived_, {})) agent_.handle(now, one, said);
  if (!is_only_for_sockets) agent_.handle(now, event, said);
  agent_deadline_ = agent_.deadline();
  for (world::Effect& effect : said)
    if (!carry_out(effect)) effects.push_back(std::move(effect));
}

core::Instant NetworkedClient::deadline() const {
  if (!arrived_.empty() || !unsorted_.empty()) return {};
  return light_ ? std::min(agent_deadline_, light_->deadline()) : agent_deadline_;
}

void NetworkedClient::run_light(core::Now now) {
  LightAllocs::Out out;
  for (const auto& [stream, reply] : std::exchange(unsorted_, {})) {
    if (find(stream) == connections_.end()) continue;  // the agent gets only the stream's end
    if (!light_->take(now, reply, out)) arrived_.emplace_back(world::StreamReceived{stream, rpc::encode_frame(reply)});
  }
  light_->wake(now, out);
  const auto connection = find(light_stream_);
  if (connection == connections_.end()) return;
  for (const rpc::Envelope& call : out.to_server) {
    note_sent(connection->second, call);
    around_.sockets.send(connection->first, rpc::encode_frame(call));
  }
  for (const rpc::Envelope& reply : out.to_agent)
    arrived_.emplace_back(world::StreamReceived{light_stream_, rpc::encode_frame(reply)});
}

bool NetworkedClient::carry_out(const world::Effect& effect) {
  if (const auto* const wanted = core::base::get_if<world::OpenStream>(&effect)) {
    open(*wanted);
  } else if (const auto* const send = core::base::get_if<world::SendStream>(&effect)) {
    const auto found = find(send->stream);
    if (found == connections_.end()) return true;
    this->send(found->first, found->second, send->bytes);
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

void NetworkedClient::send(Sockets::Socket socket, Connection& connection, std::string_view bytes) {
  std::vector<rpc::Envelope> calls;
  core::check(connection.sent.read(bytes, calls).has_value(), "the RPC frames that a client sends must be valid");
  for (const rpc::Envelope& call : calls) note_sent(connection, call);
  if (!light_) return around_.sockets.send(socket, bytes);
  std::string adapted(std::exchange(connection.has_sent, true) ? 0 : 1, rpc::protocol_byte);
  for (rpc::Envelope& call : calls) {
    if (auto* const wanted = core::base::get_if<rpc::NodeAllocsWanted>(&call.body)) {
      if (std::exchange(light_stream_, connection.stream) != connection.stream) light_->disconnected();
      light_->watch(now_, call.call, *wanted);
    }
    adapted += rpc::encode_frame(call);
  }
  around_.sockets.send(socket, adapted);
}

void NetworkedClient::note_sent(Connection& connection, const rpc::Envelope& call) {
  if (core::base::holds_alternative<rpc::NodeRegister>(call.body)) connection.registration = call.call;
  if (core::base::holds_alternative<rpc::NodeAllocsWanted>(call.body)) set_watch(connection, call.call);
  if (!core::base::holds_alternative<rpc::NodeHeartbeat>(call.body)) return;
  if (connection.heartbeat != CallId{}) ++around_.tally.heartbeats_failed;  // the previous heartbeat was abandoned
  connection.heartbeat = call.call;
  connection.heartbeat_sent = wall_clock();
}

void NetworkedClient::note_received(Connection& connection, const rpc::Envelope& reply, core::WallTime arrived) {
  if (!reply.reply || reply.call == CallId{}) return;
  const auto* const heard = core::base::get_if<rpc::NodeHeard>(&reply.body);
  if (reply.call == connection.watch) set_watch(connection, {});
  if (reply.call == connection.registration && heard != nullptr) {
    if (!std::exchange(is_registered_, true)) ++around_.tally.registered;
    if (light_) light_->registered(heard->index);
  }
  if (reply.call != connection.heartbeat) return;
  connection.heartbeat = {};
  if (heard != nullptr && light_) light_->heartbeat_answered();
  if (heard != nullptr)
    around_.tally.heartbeats.push_back(std::max(arrived - connection.heartbeat_sent, core::Duration{}));
  else
    ++around_.tally.heartbeats_failed;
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
  if (light_ && connection->second.stream == light_stream_) light_->disconnected();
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
  if (!std::exchange(connection.is_answered, true)) around_.limits.answered(connection.server, connection.opened);
  std::vector<rpc::Envelope> replies;
  const bool is_valid = connection.received.read(bytes, replies).has_value();
  const std::uint64_t pieces_before = connection.pieces.receipt().pieces;
  for (rpc::Envelope& reply : std::exchange(replies, {})) {
    const auto* const piece = core::base::get_if<rpc::Piece>(&reply.body);
    if (piece == nullptr)
      replies.push_back(std::move(reply));
    else if (auto whole = connection.pieces.take({reply.call, reply.reply}, *piece).value_or(std::nullopt))
      replies.push_back(std::move(*whole));
  }
  // The agent of a light client sees only whole replies, so it cannot confirm the pieces.
  if (light_ && connection.pieces.receipt().pieces != pieces_before)
    around_.sockets.send(socket, rpc::encode_frame({{}, true, connection.pieces.receipt()}));
  for (const rpc::Envelope& reply : replies) note_received(connection, reply, arrived);
  // The agent logs an invalid frame and closes the stream.
  if (!light_ || !is_valid) return tell(world::StreamReceived{connection.stream, std::string(bytes)});
  for (rpc::Envelope& reply : replies) unsorted_.emplace_back(connection.stream, std::move(reply));
  around_.world.clock_changed(node_);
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
