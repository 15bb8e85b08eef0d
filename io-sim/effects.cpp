// Dispatches effects. There is no default case, so an effect without an overload here or in Host is a compile error.
#include <utility>
#include <variant>

#include "io-sim/outside/web.hpp"
#include "io-sim/world.hpp"

namespace io_sim {

namespace world = core::world;

class World::Carrier {
 public:
  Carrier(World& all, NodeId id) : world_(all), id_(id), node_(*all.nodes_[id]) {}

  void operator()(world::SendDatagram& send) const { sending(send, &World::send_datagram); }
  void operator()(world::SendStream& send) const { sending(send, &World::send_stream); }
  void operator()(world::OpenStream& open) const { world_.tcp_.open(id_, open, false); }
  void operator()(world::OpenTlsStream& open) const { world_.tcp_.open(id_, {open.stream, open.to}, true); }
  void operator()(world::CloseStream& close) const { world_.tcp_.close(id_, close.stream); }

  void operator()(world::ResolveName& resolve) const {
    Lookup found = world_.look_up(resolve.name);
    link().call(
        {.service = Service("dns"),
         .takes = found.takes,
         .timeout = resolver_timeout,
         .serve = [answer = world::NameResolved{resolve.token, std::move(found.addresses),
                                                std::move(found.error)}] { return answer; },
         .fail =
             [resolve](const CallFailure& failure) {
               const bool is_late = failure.kind == CallFailure::Kind::timed_out;
               return world::NameResolved{
                   resolve.token, {}, "lookup " + resolve.name + (is_late ? ": i/o timeout" : ": server misbehaving")};
             }});
  }
  void operator()(world::CallHttp& call) const { call_http(link(), call); }
  void operator()(world::ConnectTcp& call) const { connect_tcp(link(), call); }

  void operator()(world::DiskBatch& batch) const { world_.write_disk(id_, std::move(batch)); }
  void operator()(world::AppendAudit& append) const {
    const std::string path = "audit/audit.log";
    world_.write_disk(
        id_, {append.token,
              {world::MakeDirectory{"audit"}, world::WriteAt{path, node_.disk.sizes()[path], std::move(append.lines)},
               world::Sync{path}, world::SyncDirectory{"audit"}, world::SyncDirectory{""}}});
  }
  void operator()(world::UseCertificate& use) const { node_.chain = std::move(use.chain); }
  void operator()(world::ReadDirectory& read) const { world_.read_directory(id_, read); }

  void operator()(world::ApiAnswered& answered) const {
    if (answered.status != 100) return node_.callers.on(answered);
    if (auto body = node_.callers.continue_body(answered.request, answered.more)) link().tell(std::move(*body));
  }
  void operator()(world::ApiStreamed& streamed) const {
    if (auto part = node_.callers.continue_body(streamed.request, true)) link().tell(std::move(*part));
    if (node_.callers.on(streamed)) link().tell(world::ApiReceived{streamed.request, ""});
  }
  /// Nothing to do, because watchers have already seen the log line.
  void operator()(world::Logged& /*line*/) const {}
  /// A simulated agent's settings change only through World::reload().
  void operator()(world::ReloadConfig& reload) const { link().tell(world::ReloadEnded{reload.token, ""}); }
  void operator()(world::Exited& exited) const {
    world_.kill(id_);
    node_.exited = exited;
  }
  void operator()(world::Compute& compute) const {
    compute.work->run();
    link().tell(world::Computed{compute.token}, world_.compute_time(node_, compute) + node_.lag);
  }

  template <class Effect>
    requires Host::plays<Effect>
  void operator()(Effect& effect) const {
    node_.host.on(std::as_const(effect));
  }

 private:
  // The C library's resolver tries up to three name servers twice, with a timeout of five seconds each.
  static constexpr core::Duration resolver_timeout{30'000'000'000};

  AgentLink& link() const { return node_.host.link(); }

  template <class Send>
  void sending(Send& send, void (World::*carry)(NodeId, Send&)) const {
    FaultPoints::Strikes strikes;
    if (world_.fault_points_.armed()) world_.sends(id_, send.bytes, strikes);
    (world_.*carry)(id_, send);
    world_.strike(strikes, id_);
  }

  World& world_;
  NodeId id_;
  Node& node_;
};

void World::send_datagram(NodeId from, world::SendDatagram& send) {
  const auto to = node_at(send.to);
  if (!to || send.to.port != serf_port) return;
  const Link& link = network_.link(from, *to);
  const std::uint64_t count = packets(send.bytes.size(), link.mtu, datagram_header_bytes);
  if ((count > 1 && !link.fragments) || link.drops(send.bytes.size() + datagram_header_bytes)) return;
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

void World::send_stream(NodeId node, world::SendStream& send) { tcp_.send(node, send); }

void World::carry_out(NodeId id, world::Effects& effects) {
  const Carrier carrier(*this, id);
  const std::uint64_t began = life(id);
  for (world::Effect& effect : effects) {
    if (life(id) != began) return;
    core::base::visit(carrier, effect);
  }
}

}  // namespace io_sim
