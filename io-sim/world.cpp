#include "io-sim/world.hpp"

#include <algorithm>

#include "core/base/check.hpp"

namespace io_sim {

namespace world = core::world;

namespace {

constexpr core::Duration shortest_flap{1'000'000};

}  // namespace

World::Chance::Chance(Choices& choices, const std::string& name)
    : latency(choices.stream("latency", name)),
      network(choices.stream("network", name)),
      disk(choices.stream("disk", name)),
      power(choices.stream("power", name)),
      faults(choices.stream("disk-faults", name)),
      traps(choices.stream("traps", name)),
      compute(choices.stream("compute", name)),
      host(choices.stream("host", name)),
      agent(choices.stream("agent", name)) {}

World::World(Choices& choices, Timings timings)
    : timings_(std::move(timings)), choices_(choices), flaps_(choices_.stream("flaky links")) {}
World::World(std::uint64_t seed, Timings timings)
    : timings_(std::move(timings)),
      own_choices_(std::make_unique<Choices>(seed)),
      choices_(*own_choices_),
      flaps_(choices_.stream("flaky links")) {}
World::~World() = default;

NodeId World::add_node(std::string name, const std::string& ip, Machinery machinery, MachineFactory factory) {
  const auto address = core::Address::parse(ip, 0);
  core::check(address.has_value(), "a node's address is an IP address");
  const auto id = static_cast<NodeId>(nodes_.size());
  auto node = std::make_unique<Node>(*this, id, std::move(name), std::move(machinery));
  node->ip = address->ip;
  node->factory = std::move(factory);
  by_ip_.emplace(node->ip, id);
  nodes_.push_back(std::move(node));
  return id;
}

std::optional<NodeId> World::node_at(const core::Address& address) const {
  const auto found = by_ip_.find(address.ip);
  return found == by_ip_.end() ? std::nullopt : std::optional(found->second);
}

void World::set_address(NodeId id, const std::string& ip) {
  const auto address = core::Address::parse(ip, 0);
  core::check(address.has_value() && !by_ip_.contains(address->ip), "a node's new address is a free IP address");
  by_ip_.erase(std::exchange(nodes_[id]->ip, address->ip));
  by_ip_.emplace(address->ip, id);
  for (NodeId other = 0; other < nodes_.size(); ++other) tcp_.forget(id, other);
}

void World::schedule(Scheduled what) {
  queue_.push_back(what);
  std::push_heap(queue_.begin(), queue_.end(), Later{});
}

World::Pending& World::schedule_pending(TrueTime when) {
  if (free_pending_.empty()) {
    free_pending_.push_back(pending_.size());
    pending_.emplace_back();
  }
  const std::uint64_t number = free_pending_.back();
  free_pending_.pop_back();
  schedule({due_at(when), number});
  return pending_[number];
}

void World::schedule_move(TrueTime when, std::uint64_t stream, bool to_opener) {
  schedule({due_at(when), stream, to_opener ? Scheduled::Kind::to_opener : Scheduled::Kind::to_acceptor});
}

void World::at(TrueTime when, std::function<void()> what) { schedule_pending(when).call = std::move(what); }

void World::deliver(NodeId node, world::Event&& event, TrueTime when) {
  Pending& pending = schedule_pending(when);
  pending.event.emplace(std::move(event));
  pending.node = node;
  pending.life = nodes_[node]->life;
}

World::Lookup World::look_up(const std::string& name) const {
  Lookup found;
  if (const auto served = served_names_.find(name); served != served_names_.end()) {
    found = served->second();
  } else if (const auto known = names_.find(name); known != names_.end()) {
    if (const auto address = core::Address::parse(known->second, 0)) found.addresses = {*address};
  }
  if (found.addresses.empty())
    found.error = "lookup " + name + ": " + (found.error.empty() ? "no such host" : found.error);
  return found;
}

void World::start(NodeId id) {
  Node& node = *nodes_[id];
  if (node.machine) return;
  if (!std::exchange(node.powered, true) && node.consul) node.consul->start(false);
  if (!std::exchange(node.booted, true)) node.host.engine().boot();
  node.paused = false;
  node.exited.reset();
  ++node.life;
  node.wake_at = core::Instant::never();
  node.disk_free = now_;
  node.machine = node.factory(node.chance.agent.seed());
  node.runs_since = now_;
  deliver(id, world::Woken{}, now_);
}

void World::die(NodeId id) {
  Node& node = *nodes_[id];
  abandon_batches(id);
  node.machine.reset();
  wakes_.cancel(id);
  node.paused = false;
  node.while_paused.clear();
  node.datagrams_held = 0;
  node.host.agent_ended();
  if (node.cpu) {
    node.cpu->busy = false;
    node.cpu->backlog.clear();
  }
  ++node.life;
  node.streams = {};
  node.callers.agent_ended();
}

void World::kill(NodeId id) {
  if (!nodes_[id]->machine) return;
  tcp_.process_ends(id, true);
  die(id);
}

void World::lose_power(NodeId id) {
  tcp_.process_ends(id, false);
  die(id);
  switch_off(id, Engine::Ending::power_loss);
}

void World::shut_down(NodeId id) {
  kill(id);
  Disk& cached = disk(id);
  for (const auto& [path, size] : cached.sizes()) {
    cached.carry_out({world::Sync{path}, world::SyncDirectory{""}});
    for (std::size_t end = path.find('/'); end != std::string::npos; end = path.find('/', end + 1))
      cached.carry_out({world::SyncDirectory{path.substr(0, end)}});
  }
  switch_off(id, Engine::Ending::shut_down);
}

void World::switch_off(NodeId id, Engine::Ending containers) {
  Node& node = *nodes_[id];
  node.powered = node.booted = false;
  node.disk.lose_power(node.chance.power);
  node.host.lose_power(containers);
  if (node.consul) node.consul->stop();
}

Engine& World::give_engine(NodeId id, Engine::Traits traits) { return host(id).engine().install(traits); }

void World::stop_engine(NodeId id) {
  if (Engine* const there = engine(id))
    host(id).engine().stop(there->traits().live_restore ? Engine::Ending::live_restore : Engine::Ending::shut_down);
}

void World::start_engine(NodeId id) {
  if (nodes_[id]->powered) host(id).engine().start();
}

void World::reformat(NodeId id) {
  lose_power(id);
  nodes_[id]->disk.wipe();
  nodes_[id]->host.replace();
  if (nodes_[id]->consul) nodes_[id]->consul->forget();
  damage_.damaged(id);
}

void World::remove_data(NodeId id) {
  if (nodes_[id]->machine) kill(id);
  nodes_[id]->disk.wipe();
  host(id).lose_data();
  damage_.damaged(id);
}

void World::clone(NodeId from, NodeId onto) {
  reformat(onto);
  nodes_[onto]->disk.copy(nodes_[from]->disk);
}

bool World::rot_disk(NodeId id) {
  if (!damage_.may_damage(id) || !nodes_[id]->disk.rot(nodes_[id]->chance.faults)) return false;
  damage_.damaged(id);
  return true;
}

CutId World::flap(const std::vector<NodeId>& from, const std::vector<NodeId>& to, Distribution closed,
                  Distribution open) {
  const CutId cut = network_.cut_between(from, to);
  toggle(cut, false, std::move(closed), std::move(open));
  return cut;
}

void World::toggle(CutId cut, bool open, Distribution this_time, Distribution next_time) {
  if (!network_.is_cut(cut)) return;
  network_.set_open(cut, open);
  const core::Duration lasts = std::max(this_time.draw(flaps_), shortest_flap);
  at(now_ + lasts, [this, cut, open, this_time = std::move(this_time), next_time = std::move(next_time)] {
    toggle(cut, !open, next_time, this_time);
  });
}

void World::pause(NodeId id) {
  if (nodes_[id]->machine) nodes_[id]->paused = true;
}

void World::resume(NodeId id) {
  Node& node = *nodes_[id];
  if (!node.paused) return;
  node.paused = false;
  node.runs_since = now_;
  // Its timers are over before it has read anything.
  deliver(id, world::Woken{}, now_);
  node.datagrams_held = 0;
  for (world::Event& event : std::exchange(node.while_paused, {})) deliver(id, std::move(event), now_);
}

void World::signal(NodeId node, world::Signal signal) {
  if (nodes_[node]->machine) deliver(node, world::Signalled{signal}, now_);
}

void World::announce_shutdown(NodeId node) {
  if (nodes_[node]->machine) deliver(node, world::Signalled{world::Signal::terminate, true}, now_);
}

void World::reload(NodeId node, world::Reloaded what) {
  nodes_[node]->speaks_tls = what.rpc_tls.enabled;
  if (nodes_[node]->machine) deliver(node, std::move(what), now_);
}

void World::intrude(NodeId id, std::vector<std::string> names, std::string bytes) {
  intrude_with(id, {{}, std::move(names), ""}, std::move(bytes));
}

void World::intrude_with(NodeId id, world::StreamSecured shown, std::string bytes) {
  Node& node = *nodes_[id];
  if (!node.machine) return;
  const world::StreamId stream = shown.stream = {node.next_accepted};
  node.next_accepted += 2;
  deliver(id, world::StreamAccepted{stream, world::Listener::rpc, {std::string("\xcb\0\x71\7", 4), 40000}}, now_);
  if (!shown.names.empty()) deliver(id, std::move(shown), now_);
  deliver(id, world::StreamReceived{stream, std::move(bytes)}, now_);
}

void World::certify(NodeId node, std::vector<std::string> names, bool speaks_tls) {
  nodes_[node]->names = std::move(names);
  nodes_[node]->speaks_tls = speaks_tls;
}

void World::ask(NodeId id, world::ApiRequested request, AnswerHandler done) {
  open(id, std::move(request), {std::move(done)});
}

world::RequestId World::open(NodeId id, world::ApiRequested request, ApiCaller caller) {
  if (!is_up(id)) {
    caller.done(std::nullopt);
    return {};
  }
  const world::RequestId number = request.request = nodes_[id]->callers.add(std::move(caller));
  nodes_[id]->callers.offer_body(request);
  deliver(id, std::move(request), now_);
  return number;
}

void World::say(NodeId id, world::RequestId request, std::string message) {
  deliver(id, world::ApiReceived{request, std::move(message)}, now_);
}

void World::hang_up(NodeId id, world::RequestId request) {
  if (nodes_[id]->callers.remove(request)) deliver(id, world::ApiCancelled{request}, now_);
}

void World::schedule_wake(NodeId id, core::Instant deadline) {
  Node& node = *nodes_[id];
  node.wake_at = deadline;
  if (deadline == core::Instant::never())
    wakes_.cancel(id);
  else
    wakes_.set(id, due_at(node.clock.when(deadline)));
}

bool World::step() {
  if (is_wake_next()) {
    const Wakes::Wake wake = *wakes_.first();
    wakes_.cancel(wake.node);
    now_ = wake.due.when;
    if (!nodes_[wake.node]->paused) receive(wake.node, world::Woken{});
    return true;
  }
  if (queue_.empty()) return false;
  std::pop_heap(queue_.begin(), queue_.end(), Later{});
  const Scheduled next = queue_.back();
  queue_.pop_back();
  now_ = next.due.when;
  if (next.kind != Scheduled::Kind::pending) {
    tcp_.move(next.number, next.kind == Scheduled::Kind::to_opener);
    return true;
  }
  Pending& pending = pending_[next.number];  // a deque keeps it in place
  if (!pending.event)
    std::exchange(pending.call, nullptr)();
  else if (nodes_[pending.node]->life == pending.life)
    receive(pending.node, std::move(*pending.event));
  pending.event.reset();
  free_pending_.push_back(next.number);
  return true;
}

void World::run_until(TrueTime until) {
  while (next() <= until && step()) {
  }
  now_ = std::max(now_, until);
}

void World::receive(NodeId id, world::Event&& event) {
  Node& node = *nodes_[id];
  if (!node.machine) return;
  if (node.paused)
    hold(node, std::move(event));
  else if (node.cpu && node.cpu->busy)
    node.cpu->backlog.push_back(std::move(event));
  else
    take_in(id, event);
}

// A socket holds so much and drops what comes later: who stood still for long has an old view, not a complete one.
void World::hold(Node& node, world::Event event) {
  if (const auto* datagram = core::base::get_if<world::DatagramReceived>(&event)) {
    const std::size_t takes = datagram->bytes.size() + datagram_overhead;
    if (node.datagrams_held + takes > socket_buffer) return;
    node.datagrams_held += takes;
  }
  node.while_paused.push_back(std::move(event));
}

void World::take_in(NodeId id, const world::Event& event) {
  if (fault_points_.armed()) {
    const auto* datagram = core::base::get_if<world::DatagramReceived>(&event);
    const auto* streamed = core::base::get_if<world::StreamReceived>(&event);
    if (datagram != nullptr && reached(Edge::received, id, datagram->bytes)) return;
    if (streamed != nullptr && reached(Edge::received, id, streamed->bytes)) return;
  }
  const std::uint64_t life = nodes_[id]->life;
  handle(id, event);
  Node& node = *nodes_[id];
  if (!node.cpu || node.life != life) return;
  node.cpu->busy = true;
  at(now_ + node.cpu->an_event.draw(node.chance.compute), [this, id, life] {
    if (nodes_[id]->life == life) next_of_backlog(id);
  });
}

void World::next_of_backlog(NodeId id) {
  Node& node = *nodes_[id];
  if (!node.cpu) return;
  node.cpu->busy = false;
  if (node.cpu->backlog.empty()) return;
  world::Event event = std::move(node.cpu->backlog.front());
  node.cpu->backlog.pop_front();
  receive(id, std::move(event));
}

void World::set_cpu(NodeId id, double factor, Distribution an_event) {
  Node& node = *nodes_[id];
  std::deque<world::Event> waiting;
  if (node.cpu) waiting = std::move(node.cpu->backlog);
  node.cpu.reset();
  if (factor != 1 || an_event.quantile(0) > core::Duration{} || an_event.quantile(0.5) > core::Duration{})
    node.cpu = std::make_unique<Cpu>(factor, std::move(an_event));
  for (world::Event& event : waiting) deliver(id, std::move(event), now_);
}

void World::handle(NodeId id, const world::Event& event) {
  Node& node = *nodes_[id];
  ++events_;
  world::Effects effects = std::move(spare_effects_);
  node.machine->handle(node.clock.read(now_), event, effects);
  trace_.add(static_cast<std::uint64_t>(now_.ns));
  trace_.add(std::uint64_t{id});
  core::describe::hash(trace_, core::describe::type_of<world::Event>(), &event);
  for (const world::Effect& effect : effects)
    core::describe::hash(trace_, core::describe::type_of<world::Effect>(), &effect);
  for (Watcher* watcher : watchers_) watcher->handled(id, now_, event, effects);
  const std::uint64_t life = node.life;
  const bool persisted = core::base::holds_alternative<world::DiskBatchDone>(event);
  if (fault_points_.armed()) {
    if (persisted && reached(Edge::persist_heard, id)) return;
    if (core::base::holds_alternative<world::DatagramReceived>(event) ||
        core::base::holds_alternative<world::StreamReceived>(event))
      if (reached(Edge::taken_in, id)) return;
  }
  on_sync_ = persisted;
  carry_out(id, effects);
  on_sync_ = false;
  effects.clear();
  spare_effects_ = std::move(effects);
  if (node.life != life || !node.machine) return;
  const core::Instant deadline = node.machine->deadline();
  if (deadline != node.wake_at || core::base::holds_alternative<world::Woken>(event)) schedule_wake(id, deadline);
  keep_busy(id);
}

// What a machine computes on its loop, it computes in place of everything else.
void World::keep_busy(NodeId id) {
  const Node& node = *nodes_[id];
  const core::Duration busy = timings_.step * static_cast<std::int64_t>(node.machine->steps_on_loop());
  if (busy < core::Duration{1'000'000} || node.paused) return;
  pause(id);
  at(now_ + busy, [this, id, life = node.life] {
    if (nodes_[id]->life == life) resume(id);
  });
}

bool World::strike(const FaultPoints::Strikes& strikes, NodeId id) {
  const std::uint64_t life = nodes_[id]->life;
  for (const auto& one : strikes) one(id);
  return nodes_[id]->life != life;
}

bool World::reached(Edge edge, NodeId id, std::string_view bytes) {
  return fault_points_.armed() && strike(fault_points_.reached(edge, id, bytes, nodes_[id]->chance.traps), id);
}

void World::sends(NodeId id, std::string_view bytes, FaultPoints::Strikes& strikes) {
  const auto add = [&](Edge edge) {
    for (auto& one : fault_points_.reached(edge, id, bytes, nodes_[id]->chance.traps))
      strikes.push_back(std::move(one));
  };
  add(Edge::sent);
  if (nodes_[id]->syncs_open > 0) add(Edge::sent_unsynced);
  if (on_sync_) add(Edge::sent_on_sync);
}

core::Duration World::compute_time(Node& node, const world::Compute& compute) {
  // Work that counts its steps takes their time, and that of going to another thread and back.
  const core::Duration usual =
      compute.pool == world::Pool::agent || compute.pool == world::Pool::startup
          ? timings_.compute.draw(node.chance.compute)
          : core::Duration{50'000} + timings_.step * static_cast<std::int64_t>(compute.work->steps());
  if (!node.cpu) return usual;
  return core::Duration{static_cast<std::int64_t>(static_cast<double>(usual.count()) * node.cpu->factor)};
}

}  // namespace io_sim
