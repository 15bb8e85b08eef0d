#include "core/agent/rpc/transport.hpp"

#include <fmt/format.h>

namespace core::agent {

using wire::rpc::Body;
using wire::rpc::CallId;
using wire::rpc::Envelope;
using wire::rpc::Failure;
using wire::rpc::FailureCode;

namespace {

constexpr ConnectionId own_connection{std::uint64_t{1} << 62};

bool is_read(const Body& body) {
  using namespace wire::rpc;
  if (const auto* const request = base::get_if<ApiForward>(&body)) return request->method == "GET";
  return base::holds_alternative<RaftPeersWanted>(body) || base::holds_alternative<NodeHeartbeat>(body) ||
         base::holds_alternative<NodeAllocsWanted>(body) || base::holds_alternative<AllocsWanted>(body) ||
         base::holds_alternative<TokenWanted>(body);
}

bool is_raft_heartbeat(const wire::rpc::Body& body) {
  const auto* const carried = base::get_if<wire::rpc::RaftCarried>(&body);
  return carried != nullptr && (base::holds_alternative<raft::Heartbeat>(carried->message) ||
                                base::holds_alternative<raft::HeartbeatReply>(carried->message));
}

}  // namespace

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
  std::string why = connection.greet(first, config_.hello, config_.tls.verify_names);
  if (why.empty()) greetings_.erase({connection.greet_by, id});
  return why;
}

bool Transport::connected(world::StreamId stream, world::Effects& effects) {
  const auto found = connections_.find(stream);
  if (found == connections_.end()) return false;
  found->second.watch.began(now_);
  found->second.reached = true;
  if (found->second.tls) return true;
  found->second.ready = true;
  effects.push_back(world::SendStream{stream, std::exchange(found->second.waiting, {})});
  return true;
}

bool Transport::received(Now now, world::StreamId stream, std::string_view bytes, std::vector<Output>& out,
                         world::Effects& effects) {
  const auto found = connections_.find(stream);
  if (found == connections_.end()) return false;
  advance(now);
  Connection& connection = found->second;
  const bool was_greeted = connection.greeted;
  const std::uint64_t pieces_before = connection.receiver.receipt().pieces;
  held_bytes_ -= connection.held();
  std::vector<Envelope> envelopes;
  std::string refusal = not_protected(connection);
  auto read = connection.reader.read(refusal.empty() ? bytes : "", envelopes);
  const bool has_one_way = !envelopes.empty() &&
                           base::holds_alternative<wire::rpc::RaftCarried>(envelopes.back().body) &&
                           !is_raft_heartbeat(envelopes.back().body);
  for (Envelope& envelope : envelopes)
    if (refusal.empty()) refusal = admit(now, stream, connection, std::move(envelope), out, effects);
  held_bytes_ += connection.held();
  // All connections together hold too much: the one that went over the limit pays.
  if (read && held_bytes_ > config_.max_held_bytes)
    read = std::unexpected(std::string("receive buffer limit exceeded"));
  // The other side closes nothing for a refusal, and tells its operator.
  if (!refusal.empty())
    effects.push_back(
        world::SendStream{stream, encode_frame(Envelope{{}, true, Failure{refusal, FailureCode::refused}})});
  if (!read || !refusal.empty()) {
    refuse(now, stream, refusal.empty() ? read.error() : refusal, out, effects);
    return true;
  }

  if (!connection.accepted) judge_.heard(connection.peer);
  connection.watch.heard(now_);
  connection.unheard_bytes = 0;
  if (connection.prompt_calls > 0 || !connection.sender.is_idle()) connection.watch.expect_sign(now_);
  const bool has_pieces = connection.receiver.receipt().pieces != pieces_before;
  const bool is_partial = connection.reader.held() > 0;
  if (has_pieces || is_partial) connection.bulk_moved = now_;
  if (connection.takes_pieces && (has_pieces || connection.greeted != was_greeted ||
                                  ((has_one_way || is_partial) && connection.receipt_due <= now_))) {
    connection.receipt_due = now_ + SilenceWatch::receipt_interval;
    send(stream, {{}, true, connection.receiver.receipt()}, effects);
  }
  connection.send_pieces(now_, stream, effects);
  close_when_done(now, stream, out, effects);
  return true;
}

std::string Transport::admit(Now now, ConnectionId id, Connection& connection, Envelope&& envelope,
                             std::vector<Output>& out, world::Effects& effects) {
  const auto* failure = base::get_if<Failure>(&envelope.body);
  const bool is_refusal = failure != nullptr && envelope.reply && envelope.call == CallId{};
  if (!connection.accepted && is_refusal) refused_by_.refused(now, connection.peer, failure->message);
  if (!connection.accepted && !is_refusal) refused_by_.accepted(connection.peer);
  if (is_refusal && is_news(now, connection, failure->message))
    effects.push_back(world::Logged{world::LogLevel::error,
                                    "nomad.rpc",
                                    "the connection was refused",
                                    {{"by", connection.peer.text()}, {"error", failure->message}}});
  if (connection.accepted && !connection.greeted)
    if (std::string why = greet(id, connection, envelope); !why.empty()) return why;
  if (const auto* const piece = base::get_if<wire::rpc::Piece>(&envelope.body)) {
    auto whole = connection.receiver.take({envelope.call, envelope.reply}, *piece);
    if (!whole || !*whole) return whole ? "" : whole.error();
    envelope = std::move(**whole);
  }
  if (const auto* const receipt = base::get_if<wire::rpc::Receipt>(&envelope.body)) {
    if (!connection.accepted) connection.takes_pieces = true;
    if (connection.sender.confirm(now_, *receipt)) connection.bulk_moved = now_;
  } else if (base::holds_alternative<wire::rpc::NewConnectionWanted>(envelope.body)) {
    if (!connection.accepted) retire(now, id, out);
  } else {
    if (std::string why = why_not_heard(now, connection, envelope); !why.empty()) return why;
    if (connection.accepted && connection.takes_pieces) watch_way_back(connection, envelope.body, effects);
    take(id, connection, std::move(envelope), out);
  }
  return {};
}

// Two servers have one connection for each direction. While Raft's heartbeats go round, both work and need no receipts.
// A leader that gets no replies pings, and so makes the follower test its own connection.
void Transport::watch_way_back(Connection& inbound, const Body& body, world::Effects& effects) {
  const bool is_heartbeat = is_raft_heartbeat(body);
  if (is_heartbeat) inbound.server_id = base::get<wire::rpc::RaftCarried>(body).from;
  if (inbound.server_id.empty() || !(is_heartbeat || base::holds_alternative<wire::rpc::RaftPeersWanted>(body))) return;
  for (const auto& [address, id] : opened_) {
    Connection& back = connections_.at(id);
    if (!back.ready || back.server_id != inbound.server_id) continue;
    if (is_heartbeat && back.prompt_calls == 0 && back.sender.is_idle()) back.watch.heard_elsewhere(now_);
    if (!is_heartbeat && back.watch.is_quiet(now_)) ping(id, effects);
  }
}

void Transport::ping(ConnectionId id, world::Effects& effects) {
  connections_.at(id).watch.pinged(now_);
  send(id, {++last_call_, false, wire::rpc::RaftPeersWanted{}}, effects);  // every release answers this
}

void Transport::deliver_own(std::vector<Output>& out) {
  for (Envelope& envelope : own_messages_)
    take(own_connection, connections_.at(own_connection), std::move(envelope), out);
  own_messages_.clear();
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

void Transport::take(ConnectionId id, Connection& connection, Envelope&& envelope, std::vector<Output>& out) {
  if (auto* hello = base::get_if<wire::rpc::Hello>(&envelope.body)) {
    // Who connected before its node had an id says so later, and a node may become another one.
    if (!connection.accepted || hello->node_id.empty() || connection.node_id == hello->node_id) return;
    connection.node_id = hello->node_id;
    out.push_back(Identified{id, std::move(*hello)});
    return;
  }
  if (!envelope.reply) {
    ++requests_;
    if (base::holds_alternative<wire::rpc::Cancel>(envelope.body)) {
      connection.answering.erase(envelope.call);
      connection.sender.withdraw({envelope.call, true});
    } else if (!connection.accepted && envelope.call != CallId{} &&
               !base::holds_alternative<wire::rpc::ApiMore>(envelope.body)) {
      connection.answering.insert(envelope.call);
    }
    out.push_back(Asked{id, envelope.call, std::move(envelope.body)});
    return;
  }
  // A reply to a call that has ended already is ordinary: its time had run out.
  if (!connection.calls.contains(envelope.call)) return;
  const auto* streamed = base::get_if<wire::rpc::ApiReply>(&envelope.body);
  const bool more = streamed != nullptr && streamed->more;
  if (more) {
    // The answer has begun, so it may take as long as it likes; the connection tells when nobody is left.
    Pending& pending = pending_.at(envelope.call);
    if (!std::exchange(pending.streaming, true)) deadlines_.erase({pending.deadline, envelope.call});
    if (std::exchange(pending.is_prompt, false)) --connection.prompt_calls;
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
  held_bytes_ -= connection.held();
  greetings_.erase({connection.greet_by, id});
  // Until a connection is ready, its calls only wait in `waiting`.
  const FailureCode code = connection.ready ? FailureCode::unavailable : FailureCode::not_sent;
  for (const CallId call : connection.calls) {
    const auto pending = pending_.find(call);
    deadlines_.erase({pending->second.deadline, call});
    pending_.erase(pending);
    out.push_back(Answered{call, Failure{"rpc error: " + reason, code}});
  }
  watched_.erase(id);
  if (!connection.ready) judge_.failed(connection.peer);
  // Another connection has taken a retired one's place: nobody was lost.
  const bool is_the_one = !connection.accepted && !connection.retired_until;
  if (is_the_one) opened_.erase(connection.peer);
  out.push_back(Lost{id, is_the_one ? std::optional(connection.peer) : std::nullopt, reason, connection.accepted});
}

void Transport::introduce(const std::string& node_id, world::Effects& effects) {
  if (config_.hello.node_id == node_id) return;
  config_.hello.node_id = node_id;
  for (const auto& [id, connection] : connections_)
    if (!connection.accepted && id != own_connection) send(id, Envelope{{}, false, config_.hello}, effects);
}

void Transport::wake(Now now, std::vector<Output>& out, world::Effects& effects) {
  advance(now);
  if (deadline() > now_) return;
  while (!deadlines_.empty() && deadlines_.begin()->first <= now_) {
    const CallId call = deadlines_.extract(deadlines_.begin()).value().second;
    Pending& pending = pending_.at(call);
    if (!pending.unsent) pending.deadline = connections_.at(pending.connection).bulk_moved + config_.call_timeout;
    if (pending.deadline > now_) {
      deadlines_.emplace(pending.deadline, call);
      continue;
    }
    out.push_back(Answered{call, pending.unsent.value_or(Failure{"rpc error: timed out", FailureCode::timed_out})});
    end_call(call);
  }
  while (!greetings_.empty() && greetings_.begin()->first <= now_) {
    ++silent_;
    refuse(now, greetings_.begin()->second, "no Hello received within limits.rpc_handshake_timeout", out, effects);
  }
  for (const ConnectionId id : std::set<ConnectionId>(watched_)) {
    close_when_done(now, id, out, effects);
    if (watched_.contains(id) && look_at(connections_.at(id)) <= now_) look(now, id, out, effects);
  }
}

Instant Transport::look_at(const Connection& connection) const {
  return judge_.due_at(now_, connection, regions_.contains(connection.peer));
}

void Transport::look(Now now, ConnectionId id, std::vector<Output>& out, world::Effects& effects) {
  const Connection& connection = connections_.at(id);
  const SilenceJudge::Verdict verdict = SilenceJudge::verdict(connection);
  if (verdict == SilenceJudge::Verdict::ping) return ping(id, effects);
  if (verdict == SilenceJudge::Verdict::replace) return replace_silent(now, id, out, effects);
  const char* const silence = connection.ready ? "no answer" : "connect: no answer";
  effects.push_back(world::CloseStream{id});
  drop(id, connection.is_flooded() ? "write: send queue is full" : silence, out);
}

void Transport::replace_silent(Now now, ConnectionId id, std::vector<Output>& out, world::Effects& effects) {
  Connection& connection = connections_.at(id);
  if (!judge_.is_failing(connection.peer))
    effects.push_back(world::Logged{world::LogLevel::warn,
                                    "nomad.rpc",
                                    "replacing a connection that has gone silent",
                                    {{"server", connection.peer.text()}}});
  judge_.failed(connection.peer);
  for (const CallId call : std::set<CallId>(connection.calls)) {
    if (!pending_.at(call).is_read || pending_.at(call).streaming) continue;
    cancel(call, effects);
    out.push_back(Answered{call, Failure{"rpc error: no answer", FailureCode::unavailable}});
  }
  const Instant since = connection.watch.last_heard();
  if (!connection.owes_nothing()) retire(now, id, out);
  // What has silenced this connection may have hit the idle ones too. Dialling again is faster than finding out.
  for (const auto& [address, other] : std::map<Address, ConnectionId>(opened_)) {
    const Connection& idle = connections_.at(other);
    if (!idle.ready || !idle.owes_nothing() || idle.watch.last_heard() > since) continue;
    effects.push_back(world::CloseStream{other});
    drop(other, "no answer", out);
  }
}

Instant Transport::deadline() const {
  Instant next = deadlines_.empty() ? Instant::never() : deadlines_.begin()->first;
  if (!greetings_.empty()) next = std::min(next, greetings_.begin()->first);
  for (const ConnectionId id : watched_) next = std::min(next, look_at(connections_.at(id)));
  return next;
}

ConnectionId Transport::connection_to(const Address& to, world::StreamId& next_stream, world::Effects& effects) {
  if (const auto found = opened_.find(to); found != opened_.end()) return found->second;
  Connection connection{
      .peer = to, .reader = wire::rpc::FrameReader(false), .waiting = {}, .calls = {}, .tls = config_.tls.enabled};
  if (config_.own_server && (to == config_.own_server || !to.is_set())) {
    connection.ready = connection.tls = true;
    return connections_.try_emplace(own_connection, std::move(connection)).first->first;
  }
  const ConnectionId id = next_stream;
  next_stream.value += 4;
  connection.waiting = wire::rpc::protocol_byte + encode_frame(Envelope{{}, false, config_.hello});
  connection.watch.began(now_);
  effects.push_back(opening(id, connection));
  connections_.emplace(id, std::move(connection));
  opened_.emplace(to, id);
  watched_.insert(id);
  return id;
}

std::optional<Failure> Transport::send(ConnectionId id, Envelope&& envelope, world::Effects& effects) {
  if (id == own_connection) {
    own_messages_.push_back(std::move(envelope));
    return {};
  }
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
  connection.unheard_bytes += frame.size();
  // Raft's messages have no call. They are never cut, because they must keep their order.
  const BulkKey key{envelope.call, envelope.reply};
  const bool is_bulk = frame.size() > max_whole_frame_bytes && envelope.call != CallId{} && connection.takes_pieces;
  if (is_bulk || connection.sender.has(key)) {
    connection.sender.add(now_, key, std::move(frame));
    if (connection.is_flooded()) watched_.insert(id);
    connection.send_pieces(now_, id, effects);
  } else if (connection.ready) {
    effects.push_back(world::SendStream{id, std::move(frame)});
  } else if (connection.waiting.size() + frame.size() <= config_.max_waiting_bytes) {
    connection.waiting += frame;
  } else {
    // Past the limit a message is lost, as it would be on a network: a call fails, Raft sends again.
    return Failure{fmt::format("rpc error: connect: too much data is queued for {}", connection.peer.text()),
                   FailureCode::not_sent};
  }
  return {};
}

CallId Transport::start(Now now, ConnectionId id, Body&& body, Duration wait, world::Effects& effects) {
  advance(now);
  const CallId call = ++last_call_;
  Connection& connection = connections_.at(id);
  Pending pending{.connection = id, .deadline = now_, .is_prompt = wait <= Duration{}, .is_read = is_read(body)};
  connection.calls.insert(call);
  connection.prompt_calls += pending.is_prompt ? 1 : 0;
  // A blocking query usually follows the answer to the last one, which has just shown that the connection works.
  if (pending.is_prompt || !connection.ready || now_ > connection.watch.last_heard())
    connection.watch.expect_sign(now_);
  if (connection.accepted) watched_.insert(id);
  pending.unsent = send(id, Envelope{call, false, std::move(body)}, effects);
  if (!pending.unsent) pending.deadline += config_.call_timeout + wait;
  deadlines_.emplace(pending.deadline, call);
  pending_.emplace(call, std::move(pending));
  return call;
}

std::string Transport::why_not_dialled(Now now, const Address& to) const {
  return opened_.contains(to) ? std::string{} : refused_by_.why_not_yet(now, to);
}

CallId Transport::fail_at_once(Now now, std::string why) {
  const CallId call = ++last_call_;
  pending_.emplace(
      call,
      Pending{.connection = {}, .deadline = now.instant, .unsent = Failure{std::move(why), FailureCode::not_sent}});
  deadlines_.emplace(now.instant, call);
  return call;
}

CallId Transport::call(Now now, const Address& to, Body body, Duration wait, world::StreamId& next_stream,
                       world::Effects& effects) {
  advance(now);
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
  advance(now);
  const ConnectionId id = open != opened_.end() ? open->second : connection_to(to, next_stream, effects);
  Connection& connection = connections_.at(id);
  connection.watch.expect_sign(now_);
  if (const auto* const carried = base::get_if<wire::rpc::RaftCarried>(&body)) connection.server_id = carried->to;
  send(id, Envelope{{}, false, std::move(body)}, effects);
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
  if (!connections_.contains(connection)) return;
  connections_.at(connection).sender.withdraw({call, false});
  send(connection, Envelope{call, false, wire::rpc::Cancel{}}, effects);
}

void Transport::end_call(CallId call) {
  const auto found = pending_.find(call);
  if (!found->second.streaming) deadlines_.erase({found->second.deadline, call});
  if (const auto connection = connections_.find(found->second.connection); connection != connections_.end()) {
    connection->second.calls.erase(call);
    connection->second.prompt_calls -= found->second.is_prompt ? 1 : 0;
    if (connection->second.accepted && connection->second.calls.empty()) watched_.erase(connection->first);
  }
  pending_.erase(found);
}

}  // namespace core::agent
