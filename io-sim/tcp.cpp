#include "io-sim/tcp.hpp"

#include <algorithm>

#include "core/world/stream_options.hpp"
#include "io-sim/world.hpp"

namespace io_sim {
namespace {

namespace world = core::world;

constexpr core::Duration first_retransmission = std::chrono::milliseconds(200);  // TCP_RTO_MIN
constexpr core::Duration first_syn_retransmission = std::chrono::seconds(1);     // TCP_TIMEOUT_INIT
constexpr core::Duration longest_retransmission = std::chrono::seconds(120);     // TCP_RTO_MAX
constexpr core::Duration accept_retry = std::chrono::milliseconds(100);
// On a slow link, connections take turns in bursts of this size, and each keeps so much in the link's buffer.
constexpr std::size_t burst_bytes = std::size_t{4} * 1448;
constexpr core::Duration buffered_time = std::chrono::milliseconds(100);
constexpr const char* timed_out = "read: connection timed out";
constexpr const char* reset = "read: connection reset by peer";

}  // namespace

void Tcp::open(NodeId from, const world::OpenStream& open, bool tls) {
  const std::uint64_t id = connections_.size();
  const auto to = world_.node_at(open.to);
  world_.nodes_[from]->streams.add(open.stream.value, id);
  connections_.push_back(std::make_unique<Connection>(
      Connection{.ends = {End{from, open.stream.value, true}, End{to.value_or(from)}},
                 .listener = open.to.port == World::serf_port ? world::Listener::serf : world::Listener::rpc,
                 .tls = tls}));
  if (world_.disk(from).faults().no_descriptors) return abort(id, false, "socket: too many open files");
  if (to) push(id, false, {Chunk::What::connect});
  world_.at(world_.now() + world_.timings_.connect_timeout, [this, id] {
    if (connections_[id] != nullptr && !connections_[id]->is_connected) abort(id, false, "i/o timeout");
  });
}

std::pair<std::uint64_t, bool> Tcp::find(NodeId node, world::StreamId stream) const {
  const std::uint64_t id = world_.nodes_[node]->streams.find(stream.value);
  return {id, id != 0 && connections_[id]->ends[1].node == node && connections_[id]->ends[1].stream == stream.value};
}

void Tcp::send(NodeId node, world::SendStream& send) {
  const auto [id, is_acceptor] = find(node, send.stream);
  if (id == 0) return;
  if (connections_[id]->ends[is_acceptor].unsent_bytes + send.bytes.size() > world::max_unsent_bytes)
    return abort(id, is_acceptor, "write: send queue is full");
  push(id, is_acceptor, {Chunk::What::bytes, std::move(send.bytes)});
}

void Tcp::close(NodeId node, world::StreamId stream) {
  const auto [id, is_acceptor] = find(node, stream);
  if (id == 0) return;
  End& end = connections_[id]->ends[is_acceptor];
  world_.nodes_[node]->streams.erase(std::exchange(end.stream, 0));
  if (end.sent.size() == 1 && end.sent.front().what == Chunk::What::connect) return abort(id, is_acceptor, "");
  push(id, is_acceptor, {Chunk::What::close, "EOF"});
}

void Tcp::process_ends(NodeId node, bool kernel_lives) {
  for (const std::uint64_t id : world_.nodes_[node]->streams.all())
    for (const bool is_acceptor : {false, true}) {
      End& end = connections_[id]->ends[is_acceptor];
      if (end.node != node || std::exchange(end.stream, 0) == 0) continue;
      if (kernel_lives) {
        push(id, is_acceptor, {Chunk::What::close, "EOF"});
        continue;
      }
      // What was lost on its way is gone with the machine that would have sent it again.
      end.has_socket = false;
      end.unsent.clear();
      end.sent.erase(
          end.unacknowledged_since ? end.sent.begin() : std::ranges::find_if(end.sent, &Chunk::is_sent_again),
          end.sent.end());
      watch(id, !is_acceptor);
    }
}

void Tcp::forget(NodeId one, NodeId other) {
  for (const auto& connection : connections_)
    if (connection != nullptr &&
        std::minmax(connection->ends[0].node, connection->ends[1].node) == std::minmax(one, other))
      connection->is_forgotten = true;
  paths_changed();
}

bool Tcp::passes(const Connection& connection, bool from_acceptor, std::size_t bytes) const {
  const NodeId from = connection.ends[from_acceptor].node;
  const NodeId to = connection.ends[!from_acceptor].node;
  return !connection.is_forgotten && world_.network_.reaches(from, to) && world_.nodes_[to]->powered &&
         (bytes == 0 || !world_.network_.link(from, to).drops(bytes + segment_header_bytes));
}

void Tcp::push(std::uint64_t id, bool from_acceptor, Chunk chunk) {
  Connection& connection = *connections_[id];
  End& end = connection.ends[from_acceptor];
  if (end.unsent.empty() && world_.network_.link(end.node, connection.ends[!from_acceptor].node).bytes_per_second == 0)
    return transmit(id, from_acceptor, std::move(chunk));
  end.unsent_bytes += chunk.bytes.size();
  end.unsent.push_back(std::move(chunk));
  transmit_unsent(id, from_acceptor);
}

void Tcp::transmit_unsent(std::uint64_t id, bool from_acceptor) {
  End& end = connections_[id]->ends[from_acceptor];
  while (!end.unsent.empty() && end.may_send_at <= world_.now() && !end.unacknowledged_since) {
    Chunk burst{end.unsent.front().what, end.unsent.front().bytes.substr(end.offset, burst_bytes)};
    end.offset += burst.bytes.size();
    end.unsent_bytes -= burst.bytes.size();
    if (end.offset == end.unsent.front().bytes.size()) {
      end.unsent.erase(end.unsent.begin());
      end.offset = 0;
    }
    transmit(id, from_acceptor, std::move(burst));
    if (end.may_send_at > world_.now()) world_.schedule_move(end.may_send_at, id, from_acceptor);
  }
}

void Tcp::transmit(std::uint64_t id, bool from_acceptor, Chunk chunk) {
  End& end = connections_[id]->ends[from_acceptor];
  const NodeId to = connections_[id]->ends[!from_acceptor].node;
  World::Node& node = *world_.nodes_[end.node];
  const Link& link = world_.network_.link(end.node, to);
  const TrueTime now = world_.now();
  const std::uint64_t count = packets(chunk.bytes.size(), link.mtu, segment_header_bytes);
  const core::Duration queued =
      *world_.network_.transmit(end.node, to, link, chunk.bytes.size() + count * segment_header_bytes, false, now);
  end.may_send_at = now + queued - buffered_time;
  const core::Duration takes = link.latency.draw(node.chance.latency) + queued + node.lag;

  const core::Duration timeout = world_.timings_.stream_timeout;
  core::Duration lost_for{};
  core::Duration wait = chunk.what == Chunk::What::connect ? first_syn_retransmission : first_retransmission;
  for (; lost_for < timeout && node.chance.network.chance(any_lost(link.loss, count)); wait *= 2) lost_for += wait;
  if (lost_for >= timeout) world_.at(now + timeout, [this, id, from_acceptor] { abort(id, from_acceptor, timed_out); });
  chunk.is_sent_again = lost_for > core::Duration{};
  chunk.arrives = std::max(now + takes + lost_for, end.sent.empty() ? now : end.sent.back().arrives);
  world_.schedule_move(chunk.arrives, id, from_acceptor);
  end.sent.push_back(std::move(chunk));
}

// If only the acknowledgements are lost, one more chunk arrives. Then the sender waits for them.
void Tcp::move(std::uint64_t id, bool from_acceptor) {
  const TrueTime now = world_.now();
  while (Connection* const connection = connections_[id].get()) {
    End& end = connection->ends[from_acceptor];
    if (end.retry_at > now) return;
    const bool is_due = !end.sent.empty() && end.sent.front().arrives <= now;
    if (!is_due && !end.unacknowledged_since) return transmit_unsent(id, from_acceptor);
    const bool is_acknowledged = passes(*connection, !from_acceptor) || !world_.nodes_[end.node]->powered;
    const bool needs_answer = end.unacknowledged_since || end.sent.front().what == Chunk::What::connect;
    if (!passes(*connection, from_acceptor, is_due ? end.sent.front().bytes.size() : 0) ||
        (needs_answer && !is_acknowledged))
      return back_off(id, from_acceptor);
    end.unacknowledged_since.reset();
    if (!is_due) continue;
    Chunk chunk = std::move(end.sent.front());
    end.sent.erase(end.sent.begin());
    connection->ends[!from_acceptor].heard = now;
    if (is_acknowledged) end.heard = now;
    arrive(id, from_acceptor, std::move(chunk));
    if (!is_acknowledged && connections_[id] != nullptr) return back_off(id, from_acceptor);
  }
}

void Tcp::back_off(std::uint64_t id, bool from_acceptor) {
  End& end = connections_[id]->ends[from_acceptor];
  const TrueTime now = world_.now();
  if (!end.unacknowledged_since) {
    end.unacknowledged_since = now;
    end.retry_after = connections_[id]->is_connected ? first_retransmission : first_syn_retransmission;
  }
  const TrueTime gives_up = *end.unacknowledged_since + world_.timings_.stream_timeout;
  if (now >= gives_up || !end.has_socket || !world_.nodes_[end.node]->powered)
    return abort(id, from_acceptor, timed_out);
  end.retry_at = std::min(now + end.retry_after, gives_up);
  end.retry_after = std::min(2 * end.retry_after, longest_retransmission);
  world_.schedule_move(end.retry_at, id, from_acceptor);
}

void Tcp::arrive(std::uint64_t id, bool from_acceptor, Chunk chunk) {
  Connection& connection = *connections_[id];
  End& to = connection.ends[!from_acceptor];
  const NodeId node = to.node;
  const world::StreamId stream{to.stream};
  const auto& sender = *world_.nodes_[connection.ends[from_acceptor].node];
  if (chunk.what == Chunk::What::connect) {
    to.has_socket = world_.is_up(node);
    if (!to.has_socket) return push(id, true, {Chunk::What::close, "connect: connection refused"});
    push(id, true, {Chunk::What::connected});
    return accept(id);
  }
  if (chunk.what == Chunk::What::close) {
    connections_[id].reset();
    if (stream.value != 0 && world_.nodes_[node]->streams.erase(stream.value))
      world_.receive(node, world::StreamClosed{stream, std::move(chunk.bytes)});
    return;
  }
  if (!to.has_socket) return push(id, !from_acceptor, {Chunk::What::close, reset});
  connection.is_connected = connection.is_connected || chunk.what == Chunk::What::connected;
  if (stream.value == 0) return;
  switch (chunk.what) {
    case Chunk::What::connected:
      if (connection.tls) push(id, false, {Chunk::What::tls_wanted});
      return world_.receive(node, world::StreamConnected{stream});
    case Chunk::What::tls_wanted:
      // An agent without TLS sees the byte that asks for it.
      if (!world_.nodes_[node]->speaks_tls) return world_.receive(node, world::StreamReceived{stream, "\x04"});
      push(id, true, {Chunk::What::secured});
      [[fallthrough]];
    case Chunk::What::secured:
      return world_.receive(node, world::StreamSecured{stream, sender.names, "", sender.chain});
    default:
      return world_.receive(node, world::StreamReceived{stream, std::move(chunk.bytes)});
  }
}

// The kernel has completed the handshake. A process without descriptors leaves the connection in the backlog.
void Tcp::accept(std::uint64_t id) {
  if (connections_[id] == nullptr) return;
  auto& [opener, acceptor] = connections_[id]->ends;
  World::Node& node = *world_.nodes_[acceptor.node];
  if (!node.machine) return push(id, true, {Chunk::What::close, reset});
  if (node.disk.faults().no_descriptors) {
    if (opener.stream == 0) return connections_[id].reset();
    opener.retry_at = world_.now() + accept_retry + core::Duration{1};
    world_.schedule_move(opener.retry_at, id, false);
    return world_.at(world_.now() + accept_retry, [this, id] { accept(id); });
  }
  acceptor.stream = std::exchange(node.next_accepted, node.next_accepted + 2);
  node.streams.add(acceptor.stream, id);
  world_.receive(acceptor.node, world::StreamAccepted{
                                    {acceptor.stream}, connections_[id]->listener, world_.address(opener.node, 40000)});
}

void Tcp::paths_changed() {
  if (std::exchange(is_scan_due_, true)) return;
  world_.at(world_.now(), [this] {
    is_scan_due_ = false;
    for (std::uint64_t id = 1; id < connections_.size(); ++id)
      if (connections_[id] != nullptr && (!passes(*connections_[id], false) || !passes(*connections_[id], true)))
        for (const bool is_acceptor : {false, true}) watch(id, is_acceptor);
  });
}

// The probes since the last data were all answered.
void Tcp::watch(std::uint64_t id, bool is_acceptor) {
  End& end = connections_[id]->ends[is_acceptor];
  if (end.stream == 0 || std::exchange(end.is_probing, true)) return;
  const TrueTime answered = world_.now() - (world_.now() - end.heard) % world::keep_alive_interval;
  world_.at(answered + world::keep_alive_interval, [=, this] { probe(id, is_acceptor, answered); });
}

void Tcp::probe(std::uint64_t id, bool is_acceptor, TrueTime silent_since) {
  if (connections_[id] == nullptr || connections_[id]->ends[is_acceptor].stream == 0) return;
  Connection& connection = *connections_[id];
  End& end = connection.ends[is_acceptor];
  silent_since = std::max(silent_since, end.heard);
  if (!end.unacknowledged_since && world_.now() - silent_since >= world_.timings_.stream_timeout)
    return abort(id, is_acceptor, timed_out);
  if (!passes(connection, false) || !passes(connection, true))
    return world_.at(world_.now() + world::keep_alive_interval, [=, this] { probe(id, is_acceptor, silent_since); });
  end.is_probing = false;
  if (connection.is_connected && !connection.ends[!is_acceptor].has_socket) abort(id, is_acceptor, reset);
}

void Tcp::abort(std::uint64_t id, bool is_acceptor, const std::string& reason) {
  if (connections_[id] == nullptr) return;
  End& end = connections_[id]->ends[is_acceptor];
  if (end.stream != 0 && world_.nodes_[end.node]->streams.erase(end.stream))
    world_.deliver(end.node, world::StreamClosed{{end.stream}, reason}, world_.now());
  end = {end.node};
  if (connections_[id]->ends[!is_acceptor].stream == 0) return connections_[id].reset();
  watch(id, !is_acceptor);
}

}  // namespace io_sim
