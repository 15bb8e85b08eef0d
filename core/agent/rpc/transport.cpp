#include "core/agent/rpc/transport.hpp"

#include <fmt/format.h>

namespace core::agent {

using wire::rpc::Body;
using wire::rpc::CallId;
using wire::rpc::Envelope;
using wire::rpc::Failure;
using wire::rpc::FailureCode;

void Transport::accepted(Now now, world::StreamId stream, const Address& peer) {
  ++accepted_;
  Connection connection{.accepted = true,
                        .ready = true,
                        .peer = peer,
                        .reader = wire::rpc::FrameReader(true),
                        .waiting = {},
                        .calls = {}};
  if (config_.handshake_timeout > Duration{}) connection.greet_by = now.instant + config_.handshake_timeout;
  if (connection.greet_by != Instant::never()) greetings_.emplace(connection.greet_by, stream);
  connections_.emplace(stream, std::move(connection));
}

std::string Transport::greet(ConnectionId id, Connection& connection, const Envelope& first) {
  const auto* hello = base::get_if<wire::rpc::Hello>(&first.body);
  if (hello == nullptr) return "the first frame is not a Hello";
  if (hello->version != config_.hello.version)
    return fmt::format("incompatible RPC protocol version {}, expected {}", hello->version, config_.hello.version);
  if (connection.tls && config_.tls.verify_names) {
    const auto role = role_of(connection.names, hello->region, config_.hello.region);
    if (!role) return role.error();
    connection.role = *role;
  }
  greetings_.erase({connection.greet_by, id});
  connection.greeted = true;
  connection.region = hello->region;
  return {};
}

bool Transport::connected(world::StreamId stream, world::Effects& effects) {
  const auto found = connections_.find(stream);
  if (found == connections_.end()) return false;
  if (found->second.tls) {
    found->second.reached = true;
    return true;
  }
  found->second.ready = true;
  effects.push_back(world::SendStream{stream, std::exchange(found->second.waiting, {})});
  return true;
}

bool Transport::received(Now now, world::StreamId stream, std::string_view bytes, std::vector<Output>& out,
                         world::Effects& effects) {
  const auto found = connections_.find(stream);
  if (found == connections_.end()) return false;
  found->second.last_heard = now.instant;
  if (std::string why = not_protected(found->second); !why.empty()) {
    effects.push_back(world::SendStream{stream, encode_frame(Envelope{{}, true, Failure{why, FailureCode::refused}})});
    refuse(now, stream, why, out, effects);
    return true;
  }
  std::vector<Envelope> envelopes;
  held_bytes_ -= found->second.reader.held();
  auto read = found->second.reader.read(bytes, envelopes);
  held_bytes_ += found->second.reader.held();
  // All connections together hold too much: the one that went over the limit pays.
  if (read && held_bytes_ > config_.max_held_bytes)
    read = std::unexpected(std::string("receive buffer limit exceeded"));
  for (Envelope& envelope : envelopes) {
    const auto* failure = base::get_if<Failure>(&envelope.body);
    const bool is_refusal = failure != nullptr && envelope.reply && envelope.call == CallId{};
    if (!found->second.accepted) {
      if (is_refusal)
        refused_by_.refused(now, found->second.peer, failure->message);
      else
        refused_by_.accepted(found->second.peer);
    }
    if (is_refusal && is_news(now, found->second, failure->message))
      effects.push_back(world::Logged{world::LogLevel::error,
                                      "nomad.rpc",
                                      "the connection was refused",
                                      {{"by", found->second.peer.text()}, {"error", failure->message}}});
    if (found->second.accepted && !found->second.greeted)
      if (std::string why = greet(stream, found->second, envelope); !why.empty()) {
        // The other side closes nothing for it, and tells its operator.
        effects.push_back(
            world::SendStream{stream, encode_frame(Envelope{{}, true, Failure{why, FailureCode::refused}})});
        read = std::unexpected(std::move(why));
        break;
      }
    if (base::holds_alternative<wire::rpc::NewConnectionWanted>(envelope.body)) {
      if (!found->second.accepted) retire(now, stream, out);
      continue;
    }
    if (std::string why = why_not_heard(now, found->second, envelope); !why.empty()) {
      effects.push_back(
          world::SendStream{stream, encode_frame(Envelope{{}, true, Failure{why, FailureCode::refused}})});
      read = std::unexpected(std::move(why));
      break;
    }
    take(now, stream, found->second, std::move(envelope), out);
  }
  if (!read)
    refuse(now, stream, read.error(), out, effects);
  else
    close_when_done(now, stream, out, effects);
  return true;
}

void Transport::refuse(Now now, ConnectionId id, const std::string& why, std::vector<Output>& out,
                       world::Effects& effects) {
  ++refused_;
  if (is_news(now, connections_.at(id), why))
    effects.push_back(world::Logged{world::LogLevel::error,
                                    "nomad.rpc",
                                    "closing connection",
                                    {{"from", connections_.at(id).peer.text()}, {"error", why}}});
  effects.push_back(world::CloseStream{id});
  drop(id, why, out);
}

void Transport::take(Now, ConnectionId id, Connection& connection, Envelope&& envelope, std::vector<Output>& out) {
  if (auto* hello = base::get_if<wire::rpc::Hello>(&envelope.body)) {
    // Who connected before its node had an id says so later, and a node may become another one.
    if (!connection.accepted || hello->node_id.empty() || connection.node_id == hello->node_id) return;
    connection.node_id = hello->node_id;
    out.push_back(Identified{id, std::move(*hello)});
    return;
  }
  if (!envelope.reply) {
    ++requests_;
    if (!connection.accepted && envelope.call != CallId{} &&
        !base::holds_alternative<wire::rpc::ApiMore>(envelope.body)) {
      if (base::holds_alternative<wire::rpc::Cancel>(envelope.body))
        connection.answering.erase(envelope.call);
      else
        connection.answering.insert(envelope.call);
    }
    out.push_back(Asked{id, envelope.call, std::move(envelope.body)});
    return;
  }
  // A reply to a call that has ended already is ordinary: its time had run out.
  if (!connection.calls.contains(envelope.call)) return;
  if (connection.ping == envelope.call) {
    connection.ping.reset();
    return end_call(envelope.call);
  }
  const auto* streamed = base::get_if<wire::rpc::ApiReply>(&envelope.body);
  const bool more = streamed != nullptr && streamed->more;
  if (more) {
    // The answer has begun, so it may take as long as it likes; the connection tells when nobody is left.
    Pending& pending = pending_.at(envelope.call);
    if (!std::exchange(pending.streaming, true)) deadlines_.erase({pending.deadline, envelope.call});
  } else {
    end_call(envelope.call);
  }
  out.push_back(Answered{envelope.call, std::move(envelope.body), more});
}

bool Transport::closed(Now now, world::StreamId stream, const std::string& reason, std::vector<Output>& out) {
  const auto found = connections_.find(stream);
  if (found == connections_.end()) return false;
  const Connection& connection = found->second;
  // Within the handshake: it does not speak TLS, or not with us.
  if (!connection.accepted && connection.tls && connection.reached && !connection.ready)
    refused_by_.refused(now, connection.peer, reason);
  drop(stream, reason, out);
  return true;
}

void Transport::drop(ConnectionId id, const std::string& reason, std::vector<Output>& out) {
  const auto found = connections_.find(id);
  Connection connection = std::move(found->second);
  connections_.erase(found);
  held_bytes_ -= connection.reader.held();
  greetings_.erase({connection.greet_by, id});
  // Until a connection is ready, its calls only wait in `waiting`.
  const FailureCode code = connection.ready ? FailureCode::unavailable : FailureCode::not_sent;
  for (const CallId call : connection.calls) {
    const auto pending = pending_.find(call);
    deadlines_.erase({pending->second.deadline, call});
    pending_.erase(pending);
    if (connection.ping != call) out.push_back(Answered{call, Failure{"rpc error: " + reason, code}});
  }
  retired_.erase(id);
  // Another connection has taken a retired one's place: nobody was lost.
  const bool is_the_one = !connection.accepted && !connection.retired_until;
  if (is_the_one) opened_.erase(connection.peer);
  out.push_back(Lost{id, is_the_one ? std::optional(connection.peer) : std::nullopt, reason, connection.accepted});
}

void Transport::introduce(const std::string& node_id, world::Effects& effects) {
  if (config_.hello.node_id == node_id) return;
  config_.hello.node_id = node_id;
  for (const auto& [id, connection] : connections_)
    if (!connection.accepted) send(id, Envelope{{}, false, config_.hello}, effects);
}

void Transport::wake(Now now, std::vector<Output>& out, world::Effects& effects) {
  while (!deadlines_.empty() && deadlines_.begin()->first <= now.instant) {
    const CallId call = deadlines_.begin()->second;
    Pending pending = pending_.at(call);
    const auto of = connections_.find(pending.connection);
    const bool is_ping = of != connections_.end() && of->second.ping == call;
    end_call(call);
    if (is_ping) {
      of->second.ping.reset();
    } else if (pending.unsent) {
      out.push_back(Answered{call, std::move(*pending.unsent)});
      continue;
    } else {
      out.push_back(Answered{call, Failure{"rpc error: timed out", FailureCode::timed_out}});
    }
    // Silent since before we asked: the other side is not there any more, though the network never said so.
    const auto found = connections_.find(pending.connection);
    if (found == connections_.end() || found->second.last_heard >= pending.made) continue;
    effects.push_back(world::CloseStream{pending.connection});
    drop(pending.connection, "no answer", out);
  }
  while (!greetings_.empty() && greetings_.begin()->first <= now.instant) {
    ++silent_;
    refuse(now, greetings_.begin()->second, "no Hello received within limits.rpc_handshake_timeout", out, effects);
  }
  if (awaits_anybody()) ping_the_silent(now, out, effects);
  if (retired_.empty()) return;
  for (const ConnectionId id : std::set<ConnectionId>(retired_)) close_when_done(now, id, out, effects);
}

// A process that stands still keeps its connections, and a call that may take minutes on purpose would wait for them.
Instant Transport::look_at(const Connection& connection) const {
  if (!connection.ready) return connection.reach_by;
  if (connection.calls.empty() || connection.ping) return Instant::never();
  if (is_in_another_region(connection) && connection.last_heard < connection.last_sent)
    return connection.last_sent + config_.region_patience;
  return std::max(connection.last_heard, connection.last_sent) + config_.keepalive;
}

void Transport::ping_the_silent(Now now, std::vector<Output>& out, world::Effects& effects) {
  std::vector<ConnectionId> unreachable;
  for (const auto& [address, id] : opened_) {
    Connection& connection = connections_.at(id);
    if (look_at(connection) > now.instant) continue;
    if (!connection.ready) {
      unreachable.push_back(id);
      continue;
    }
    const Duration less =
        is_in_another_region(connection) ? config_.region_patience - config_.call_timeout : Duration{};
    connection.ping = start(now, id, wire::rpc::RaftPeersWanted{}, less, effects);
  }
  for (const ConnectionId id : unreachable) {
    effects.push_back(world::CloseStream{id});
    drop(id, "connect: no answer", out);
  }
}

Instant Transport::deadline() const {
  Instant next = deadlines_.empty() ? Instant::never() : deadlines_.begin()->first;
  if (!greetings_.empty()) next = std::min(next, greetings_.begin()->first);
  if (awaits_anybody())
    for (const auto& [address, id] : opened_) next = std::min(next, look_at(connections_.at(id)));
  for (const ConnectionId id : retired_)
    if (const Connection& connection = connections_.at(id); owes_nothing(connection))
      next = std::min(next, *connection.retired_until);
  return next;
}

ConnectionId Transport::connection_to(const Address& to, world::StreamId& next_stream, world::Effects& effects) {
  if (const auto found = opened_.find(to); found != opened_.end()) return found->second;
  const ConnectionId id = next_stream;
  next_stream.value += 4;
  Connection connection{
      .peer = to, .reader = wire::rpc::FrameReader(false), .waiting = {}, .calls = {}, .tls = config_.tls.enabled};
  connection.waiting = wire::rpc::protocol_byte + encode_frame(Envelope{{}, false, config_.hello});
  effects.push_back(opening(id, connection));
  connections_.emplace(id, std::move(connection));
  opened_.emplace(to, id);
  return id;
}

std::optional<Failure> Transport::send(ConnectionId id, const Envelope& envelope, world::Effects& effects) {
  Connection& connection = connections_.at(id);
  std::string frame = encode_frame(envelope);
  if (frame.size() > wire::rpc::max_frame_bytes) {
    // The other side would close a connection that others use as well.
    if (!envelope.reply)
      return Failure{fmt::format("rpc error: the call is too large for one frame: {} bytes, the limit is {} bytes",
                                 frame.size(), wire::rpc::max_frame_bytes),
                     FailureCode::too_large};
    frame = encode_frame(Envelope{envelope.call, true, Failure{wire::rpc::too_large_text, FailureCode::too_large}});
  }
  if (connection.ready) {
    effects.push_back(world::SendStream{id, std::move(frame)});
    return {};
  }
  // Past the limit a message is lost, as it would be on a network: a call fails, Raft sends again.
  if (connection.waiting.size() + frame.size() > config_.max_waiting_bytes)
    return Failure{fmt::format("rpc error: connect: too much data is queued for {}", connection.peer.text()),
                   FailureCode::not_sent};
  connection.waiting += frame;
  return {};
}

CallId Transport::start(Now now, ConnectionId id, Body&& body, Duration wait, world::Effects& effects) {
  const CallId call = ++last_call_;
  Connection& connection = connections_.at(id);
  connection.calls.insert(call);
  connection.last_sent = now.instant;
  if (!connection.ready && is_in_another_region(connection))
    connection.reach_by = std::min(connection.reach_by, now.instant + config_.region_patience);
  std::optional<Failure> unsent = send(id, Envelope{call, false, std::move(body)}, effects);
  const Instant deadline = unsent ? now.instant : now.instant + config_.call_timeout + wait;
  pending_.emplace(call,
                   Pending{.connection = id, .made = now.instant, .deadline = deadline, .unsent = std::move(unsent)});
  deadlines_.emplace(deadline, call);
  return call;
}

std::string Transport::why_not_dialled(Now now, const Address& to) const {
  return opened_.contains(to) ? std::string{} : refused_by_.why_not_yet(now, to);
}

CallId Transport::fail_at_once(Now now, std::string why) {
  const CallId call = ++last_call_;
  pending_.emplace(call, Pending{.connection = {},
                                 .made = now.instant,
                                 .deadline = now.instant,
                                 .unsent = Failure{std::move(why), FailureCode::not_sent}});
  deadlines_.emplace(now.instant, call);
  return call;
}

CallId Transport::call(Now now, const Address& to, Body body, Duration wait, world::StreamId& next_stream,
                       world::Effects& effects) {
  if (const std::string why = why_not_dialled(now, to); !why.empty())
    return fail_at_once(now, fmt::format("rpc error: connect: waiting before retrying {}: {}", to.text(), why));
  return start(now, connection_to(to, next_stream, effects), std::move(body), wait, effects);
}

CallId Transport::call_back(Now now, ConnectionId connection, Body body, Duration wait, world::Effects& effects) {
  return start(now, connection, std::move(body), wait, effects);
}

void Transport::tell(Now now, const Address& to, Body&& body, world::StreamId& next_stream, world::Effects& effects) {
  const auto open = opened_.find(to);
  if (open == opened_.end() && !why_not_dialled(now, to).empty()) return;
  send(open != opened_.end() ? open->second : connection_to(to, next_stream, effects),
       Envelope{{}, false, std::move(body)}, effects);
}

void Transport::reply(ConnectionId connection, CallId call, Body body, bool more, world::Effects& effects) {
  if (auto* streamed = base::get_if<wire::rpc::ApiReply>(&body)) streamed->more = more;
  const auto found = connections_.find(connection);
  if (found == connections_.end()) return;
  send(connection, Envelope{call, true, std::move(body)}, effects);
  if (!more) found->second.answering.erase(call);
}

std::vector<base::Metric> Transport::metrics() const {
  return {base::Metric::counter_of("nomad.rpc.accept_conn", accepted_),
          base::Metric::counter_of("nomad.rpc.request", requests_),
          base::Metric::counter_of("nomad.rpc.request_error", refused_),
          base::Metric::counter_of("nomad.rpc.handshake_timeout", silent_)};
}

const std::string& Transport::region_of(ConnectionId connection) const {
  static const std::string none;
  const auto found = connections_.find(connection);
  return found == connections_.end() ? none : found->second.region;
}

void Transport::add(CallId call, wire::rpc::ApiMore more, world::Effects& effects) {
  const auto found = pending_.find(call);
  if (found != pending_.end() && connections_.contains(found->second.connection))
    send(found->second.connection, Envelope{call, false, std::move(more)}, effects);
}

void Transport::cancel(CallId call, world::Effects& effects) {
  const auto found = pending_.find(call);
  if (found == pending_.end()) return;
  const ConnectionId connection = found->second.connection;
  end_call(call);
  if (connections_.contains(connection)) send(connection, Envelope{call, false, wire::rpc::Cancel{}}, effects);
}

void Transport::end_call(CallId call) {
  const auto found = pending_.find(call);
  if (!found->second.streaming) deadlines_.erase({found->second.deadline, call});
  if (const auto connection = connections_.find(found->second.connection); connection != connections_.end())
    connection->second.calls.erase(call);
  pending_.erase(found);
}

}  // namespace core::agent
