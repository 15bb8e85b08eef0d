// Datagrams, and streams: bytes in order each way, late while the way is cut, broken when it stays cut.
#include <algorithm>

#include "core/base/check.hpp"
#include "io-sim/world.hpp"

namespace io_sim {

namespace world = core::world;

// Of a process whose machine knows nothing of the connection any more.
constexpr std::uint64_t no_life = ~std::uint64_t{0};

void World::send_datagram(NodeId from, world::SendDatagram& send) {
  const auto to = node_at(send.to);
  if (!to || send.to.port != serf_port) return;
  const Link& link = network_.link(from, *to);
  const std::uint64_t count = packets(send.bytes.size(), link.mtu, datagram_header_bytes);
  if (count > 1 && !link.fragments) return;
  Chance& chance = nodes_[from]->chance;
  if (chance.network.chance(any_lost(link.loss, count)) || !network_.reaches(from, *to)) return;
  const std::uint64_t sent_bytes = send.bytes.size() + count * datagram_header_bytes;
  const int copies = chance.network.chance(link.duplication) ? 2 : 1;
  for (int i = 0; i < copies; ++i) {
    const auto queued = network_.transmit(from, *to, link, sent_bytes, true, now_);
    if (!queued) return;
    core::Duration takes = link.latency.draw(chance.latency) + *queued + nodes_[from]->lag;
    if (chance.network.chance(link.reordering)) takes += chance.network.between(core::Duration{}, link.reorder_by);
    deliver(*to, world::DatagramReceived{address(from, serf_port), send.bytes}, now_ + takes);
  }
}

World::Connection& World::open_connection(std::uint64_t id) {
  core::check(streams_[id] != nullptr, "the stream is open");
  return *streams_[id];
}

void World::open_stream(NodeId from, const world::OpenStream& open, bool tls) {
  if (streams_.empty()) streams_.emplace_back();
  const std::uint64_t id = streams_.size();
  nodes_[from]->streams.add(open.stream.value, id);
  const auto to = node_at(open.to);
  Connection stream{.opener = from,
                    .acceptor = to.value_or(from),
                    .opener_life = nodes_[from]->life,
                    .acceptor_life = 0,
                    .opener_id = open.stream.value,
                    .listener = open.to.port == serf_port ? world::Listener::serf : world::Listener::rpc,
                    .to = open.to,
                    .tls = tls,
                    .to_acceptor = {},
                    .to_opener = {},
                    .stuck_to_acceptor = {},
                    .stuck_to_opener = {}};
  streams_.push_back(std::make_unique<Connection>(std::move(stream)));
  if (!to) {
    at(now_ + timings_.connect_timeout, [this, id] { break_stream(id, "connect: no route to host", true, false); });
    return;
  }
  push(id, false, {{}, Chunk::What::connect, ""});
  at(now_ + timings_.connect_timeout, [this, id] {
    if (streams_[id] != nullptr && !streams_[id]->open) break_stream(id, "connect: connection timed out", true, true);
  });
}

void World::send_stream(NodeId node, world::SendStream& send) {
  const std::uint64_t id = nodes_[node]->streams.find(send.stream.value);
  if (id == 0) return;
  Connection& stream = open_connection(id);
  const bool to_opener = stream.acceptor == node && stream.acceptor_id == send.stream.value;
  push(id, stream, to_opener, {{}, Chunk::What::bytes, std::move(send.bytes)});
}

void World::close_stream(NodeId node, world::StreamId id) {
  const std::uint64_t stream_id = nodes_[node]->streams.find(id.value);
  if (stream_id == 0) return;
  Connection& stream = open_connection(stream_id);
  const bool to_opener = stream.acceptor == node && stream.acceptor_id == id.value;
  nodes_[node]->streams.erase(id.value);
  (to_opener ? stream.acceptor_life : stream.opener_life) = 0;
  push(stream_id, to_opener, {{}, Chunk::What::close, "EOF"});
}

// How long until what is lost has been sent again as often as it takes, the ones behind it waiting: after 200 ms, and
// then twice as long each time (RFC 6298). At the connection's own time-out it is given up.
core::Duration World::sent_again(Stream& chance, double loss) const {
  core::Duration out{};
  for (core::Duration wait{200'000'000}; out < timings_.stream_timeout && chance.chance(loss); wait *= 2) out += wait;
  return out;
}

void World::push(std::uint64_t id, Connection& stream, bool to_opener, Chunk&& chunk) {
  auto& way = to_opener ? stream.to_opener : stream.to_acceptor;
  const NodeId from = to_opener ? stream.acceptor : stream.opener;
  const NodeId to = to_opener ? stream.opener : stream.acceptor;
  const Link& link = network_.link(from, to);
  const std::uint64_t count = packets(chunk.bytes.size(), link.mtu, segment_header_bytes);
  const auto queued = network_.transmit(from, to, link, chunk.bytes.size() + count * segment_header_bytes, false, now_);
  const core::Duration takes = link.latency.draw(nodes_[from]->chance.latency) + *queued + nodes_[from]->lag;
  const core::Duration again = sent_again(nodes_[from]->chance.network, any_lost(link.loss, count));
  if (again >= timings_.stream_timeout && stream.open)
    at(now_ + timings_.stream_timeout, [this, id] { break_stream(id, "read: connection timed out", true, true); });
  chunk.arrives = now_ + takes + again;
  chunk.is_sent_again = again > core::Duration{};
  if (!way.empty()) chunk.arrives = std::max(chunk.arrives, way.back().arrives);
  const TrueTime arrives = chunk.arrives;
  way.push_back(std::move(chunk));
  schedule_move(arrives, id, to_opener);
}

void World::move(std::uint64_t id, bool to_opener) {
  if (streams_[id] == nullptr) return;
  Connection& stream = *streams_[id];
  auto& way = to_opener ? stream.to_opener : stream.to_acceptor;
  auto& stuck = to_opener ? stream.stuck_to_opener : stream.stuck_to_acceptor;
  if (way.empty() || way.front().arrives > now_) return;
  const NodeId from = to_opener ? stream.acceptor : stream.opener;
  const NodeId to = to_opener ? stream.opener : stream.acceptor;
  if (!network_.reaches(from, to) || !nodes_[to]->powered) {
    if (!nodes_[from]->powered) {
      // Nobody sends it again. If it was the news that the connection is closed, whoever goes on sending hears it
      // later.
      std::uint64_t& life = to_opener ? stream.acceptor_life : stream.opener_life;
      if (life == 0) life = no_life;
      return way.clear();
    }
    if (!stuck) stuck = now_;
    if (now_ - *stuck >= timings_.stream_timeout) return break_stream(id, "read: connection timed out", true, true);
    // Sent again now and then, as TCP does.
    schedule_move(now_ + core::Duration{250'000'000}, id, to_opener);
    return;
  }
  stuck.reset();
  const auto later = std::ranges::find_if(way, [&](const Chunk& chunk) { return chunk.arrives > now_; });
  Chunk first = std::move(way.front());
  std::vector<Chunk> more(std::make_move_iterator(way.begin() + 1), std::make_move_iterator(later));
  way.erase(way.begin(), later);
  arrive(id, stream, to_opener, std::move(first));
  for (Chunk& chunk : more) {
    if (streams_[id] == nullptr) return;
    arrive(id, *streams_[id], to_opener, std::move(chunk));
  }
}

void World::arrive(std::uint64_t id, Connection& stream, bool to_opener, Chunk&& chunk) {
  const NodeId to = to_opener ? stream.opener : stream.acceptor;
  const std::uint64_t stream_id = to_opener ? stream.opener_id : stream.acceptor_id;
  const std::uint64_t life = to_opener ? stream.opener_life : stream.acceptor_life;
  Node& node = *nodes_[to];
  switch (chunk.what) {
    case Chunk::What::connect: {
      if (!node.machine) {
        push(id, true, {{}, Chunk::What::close, "connect: connection refused"});
        return;
      }
      stream.acceptor_life = node.life;
      stream.acceptor_id = node.next_accepted;
      node.next_accepted += 2;
      node.streams.add(stream.acceptor_id, id);
      stream.open = true;
      const world::StreamAccepted accepted{{stream.acceptor_id}, stream.listener, address(stream.opener, 40000)};
      push(id, true, {{}, Chunk::What::connected, ""});
      receive(to, accepted);
      return;
    }
    case Chunk::What::connected:
      if (life != node.life) return;
      if (stream.tls) push(id, false, {{}, Chunk::What::tls_wanted, ""});
      receive(to, world::StreamConnected{{stream_id}});
      return;
    case Chunk::What::tls_wanted:
      if (life != node.life || !node.machine) return;
      // Who speaks no TLS sees the byte that asks for it.
      if (!node.speaks_tls) return receive(to, world::StreamReceived{{stream_id}, "\x04"});
      push(id, true, {{}, Chunk::What::secured, ""});
      return receive(to, world::StreamSecured{{stream_id}, nodes_[stream.opener]->names, ""});
    case Chunk::What::secured:
      if (life == node.life) receive(to, world::StreamSecured{{stream_id}, nodes_[stream.acceptor]->names, ""});
      return;
    case Chunk::What::bytes:
      if (life == node.life && node.machine)
        receive(to, world::StreamReceived{{stream_id}, std::move(chunk.bytes)});
      else if (life != 0 && node.powered)  // a machine that came back knows nothing of the old connection
        push(id, !to_opener, {{}, Chunk::What::close, "read: connection reset by peer"});
      return;
    case Chunk::What::close:
      streams_[id].reset();
      if (life != node.life || !node.machine) return;
      node.streams.erase(stream_id);
      receive(to, world::StreamClosed{{stream_id}, std::move(chunk.bytes)});
      return;
  }
}

void World::break_stream(std::uint64_t id, const std::string& reason, bool tell_opener, bool tell_acceptor) {
  if (streams_[id] == nullptr) return;
  const Connection stream = std::move(*streams_[id]);
  streams_[id].reset();
  const auto tell = [&](NodeId to, std::uint64_t life, std::uint64_t stream_id) {
    Node& node = *nodes_[to];
    if (life == 0 || node.life != life || !node.machine || !node.streams.erase(stream_id)) return;
    deliver(to, world::StreamClosed{{stream_id}, reason}, now_);
  };
  if (tell_opener) tell(stream.opener, stream.opener_life, stream.opener_id);
  if (tell_acceptor && stream.acceptor_id != 0) tell(stream.acceptor, stream.acceptor_life, stream.acceptor_id);
}

void World::break_streams_of(NodeId node, bool peers_hear) {
  for (const std::uint64_t id : nodes_[node]->streams.all()) {
    if (streams_[id] == nullptr) continue;
    Connection& stream = *streams_[id];
    const bool to_opener = stream.acceptor == node && stream.acceptor_life == nodes_[node]->life;
    if (peers_hear) {
      (to_opener ? stream.acceptor_life : stream.opener_life) = 0;
      // The kernel closes what the process held open: the other side hears it, when the way is open.
      push(id, to_opener, {{}, Chunk::What::close, "read: connection reset by peer"});
    } else {
      // What was lost on its way, or stood before a cut, is gone with the machine that would have sent it again.
      auto& way = to_opener ? stream.to_opener : stream.to_acceptor;
      const bool cut = !network_.reaches(node, to_opener ? stream.opener : stream.acceptor);
      way.erase(cut ? way.begin() : std::ranges::find_if(way, &Chunk::is_sent_again), way.end());
      at(now_ + timings_.stream_timeout, [this, id] { break_stream(id, "read: connection timed out", true, true); });
    }
  }
}

}  // namespace io_sim
