// A world in memory: machines, the network between them, their disks, clocks and hosts, and one queue of what
// happens next. Everything that is drawn is drawn from one choice sequence; the same seed gives the same run,
// byte for byte, and one hash over all events and effects says so.
//
// The order of events at one moment is the order in which they were scheduled.
#pragma once

#include <algorithm>
#include <cstdint>
#include <deque>
#include <functional>
#include <list>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <unordered_map>
#include <utility>
#include <variant>
#include <vector>

#include "core/base/address.hpp"
#include "core/describe/hash.hpp"
#include "core/world/machine.hpp"
#include "core/world/stream_options.hpp"
#include "io-sim/api_callers.hpp"
#include "io-sim/choices.hpp"
#include "io-sim/clock.hpp"
#include "io-sim/consul.hpp"
#include "io-sim/damage_budget.hpp"
#include "io-sim/disk.hpp"
#include "io-sim/distribution.hpp"
#include "io-sim/engine.hpp"
#include "io-sim/fault_points.hpp"
#include "io-sim/host.hpp"
#include "io-sim/network.hpp"
#include "io-sim/outside/troubles.hpp"
#include "io-sim/outside/web.hpp"
#include "io-sim/stream_numbers.hpp"
#include "io-sim/tcp.hpp"
#include "io-sim/vault.hpp"
#include "io-sim/wakes.hpp"

namespace io_sim {

/// The times the world itself takes.
struct Timings {
  Distribution disk_write = Distribution::uniform(core::Duration{50'000}, core::Duration{200'000});
  Distribution disk_sync = Distribution::uniform(core::Duration{200'000}, core::Duration{2'000'000});
  Distribution compute = Distribution::uniform(core::Duration{100'000}, core::Duration{5'000'000});
  core::Duration step{10};  // of the work of a request or of a template (core::base::Cost)
  Distribution task_start = Distribution::uniform(core::Duration{5'000'000}, core::Duration{50'000'000});
  core::Duration connect_timeout{10'000'000'000};
  /// How long an end of a stream waits for an acknowledgement before it gives up (tcp.hpp).
  core::Duration stream_timeout = core::world::unacknowledged_timeout;
};

/// Sees everything that happens: checkers, stories, traces.
class Watcher {
 public:
  virtual ~Watcher() = default;
  /// After `node` handled `event` and before its effects are carried out.
  virtual void handled(NodeId node, TrueTime at, const core::world::Event& event,
                       const core::world::Effects& effects) = 0;
  // What happens to tasks on the hosts, processes and containers alike. The node's agent may be down.
  virtual void launching(NodeId /*node*/, TrueTime /*at*/, const Launch& /*launch*/) {}
  virtual void signalled(NodeId /*node*/, TrueTime /*at*/, const core::world::TaskKey& /*key*/,
                         std::int32_t /*signal*/) {}
  virtual void task_ended(NodeId /*node*/, TrueTime /*at*/, const HostTask& /*task*/) {}
};

/// What Linux keeps for a datagram socket that nobody reads (net.core.rmem_default), and what each takes beside its
/// bytes.
inline constexpr std::size_t socket_buffer = 212'992;
inline constexpr std::size_t datagram_overhead = 768;

class World {
 public:
  using MachineFactory = std::function<std::unique_ptr<core::world::Machine>(std::uint64_t seed)>;

  /// Draws from `choices`, which must outlive it.
  World(Choices& choices, Timings timings);
  /// With choices of its own, made from the seed.
  World(std::uint64_t seed, Timings timings);
  ~World();

  /// A node that is switched off. `address` is its only one; `factory` makes its agent at each start, or
  /// returns null if the agent refuses to start.
  NodeId add_node(std::string name, const std::string& ip, Machinery machinery, MachineFactory factory);
  std::size_t node_count() const { return nodes_.size(); }

  // What operators and fate do to a node.
  void start(NodeId node);
  /// The process ends at once (SIGKILL): its streams break, its disk cache and its tasks stay.
  void kill(NodeId node);
  /// The machine loses power: streams are not even closed, unsynced writes and all tasks are gone.
  void lose_power(NodeId node);
  /// The machine is shut down in good order: as at a power loss, but all writes are kept, streams are closed, and
  /// containers get SIGTERM.
  void shut_down(NodeId node);
  /// The process stands still, and later goes on; what came meanwhile waits.
  void pause(NodeId node);
  void resume(NodeId node);
  void signal(NodeId node, core::world::Signal signal);
  /// The agent is asked to stop because its machine is shutting down. Call shut_down() once it has ended.
  void announce_shutdown(NodeId node);
  /// The configuration was read again.
  void reload(NodeId node, core::world::Reloaded what);
  /// Somebody connects to the node's RPC port, shows a certificate with these names, or none and speaks no TLS, and
  /// sends `bytes`. Answers go nowhere.
  void intrude(NodeId node, std::vector<std::string> names, std::string bytes);
  /// The names in the node's certificate, and whether it speaks TLS from now on.
  void certify(NodeId node, std::vector<std::string> names, bool speaks_tls);
  /// What the node last got by UseCertificate.
  const std::string& certificate(NodeId node) const { return nodes_[node]->chain; }
  /// Like intrude(), with real certificates in PEM.
  void intrude_with(NodeId node, core::world::StreamSecured shown, std::string bytes);
  /// Another machine in its place: the same name and address, an empty disk, no tasks. It is left switched off.
  void reformat(NodeId node);
  /// The agent is killed, and its data folder removed. Its tasks go on until their supervisors miss what was kept of
  /// them.
  void remove_data(NodeId node);
  /// `onto` loses its power, and its disk is a copy of the other one's.
  void clone(NodeId from, NodeId onto);
  /// A slow processor: computations take `factor` times as long, and each event keeps the process busy for a while;
  /// what comes meanwhile waits its turn.
  void set_cpu(NodeId node, double factor, Distribution an_event);
  /// Turns one bit of what the node's disk has long held. False: it has nothing that would be missed, or its damage
  /// could be more than the others can make good.
  bool rot_disk(NodeId node);
  /// Cuts the way from all of `from` to all of `to` again and again, open in between, until Network::heal(cut).
  CutId flap(const std::vector<NodeId>& from, const std::vector<NodeId>& to, Distribution closed, Distribution open);
  /// A firewall between the two loses its state: their open connections go silent, and new ones work.
  void forget_connections(NodeId one, NodeId other) { tcp_.forget(one, other); }
  /// The machine gets another address. Its open connections go silent, and nobody answers at the old address.
  void set_address(NodeId node, const std::string& ip);
  /// What waits at the moments of promises.
  FaultPoints& fault_points() { return fault_points_; }
  /// Which disks may be damaged.
  DamageBudget& damage() { return damage_; }
  /// What is wrong with the services that agents call.
  Troubles& troubles() { return troubles_; }
  /// An HTTP request to the node; `done` gets the whole answer, or nothing when the node died first.
  using AnswerHandler = std::function<void(std::optional<core::world::ApiAnswered>)>;
  void ask(NodeId node, core::world::ApiRequested request, AnswerHandler done);
  /// The same for an answer that is streamed, or a websocket. The caller can say more, and hang up, in the same life.
  core::world::RequestId open(NodeId node, core::world::ApiRequested request, ApiCaller caller);
  void say(NodeId node, core::world::RequestId request, std::string message);
  void hang_up(NodeId node, core::world::RequestId request);

  bool is_up(NodeId node) const { return nodes_[node]->machine != nullptr; }
  /// Counts the starts and ends of the node's process: another number is another life.
  std::uint64_t life(NodeId node) const { return nodes_[node]->life; }
  /// False from a power loss or a shutdown until the next start.
  bool has_power(NodeId node) const { return nodes_[node]->powered; }
  bool is_paused(NodeId node) const { return nodes_[node]->paused; }
  /// Since when its process has run without standing still, if it runs.
  TrueTime runs_since(NodeId node) const { return nodes_[node]->runs_since; }
  core::world::Machine* machine(NodeId node) { return nodes_[node]->machine.get(); }
  const std::string& name(NodeId node) const { return nodes_[node]->name; }
  /// How the last life of the node's process ended by itself, if it did.
  const std::optional<core::world::Exited>& exited(NodeId node) const { return nodes_[node]->exited; }
  core::Address address(NodeId node, std::uint16_t port) const { return {nodes_[node]->ip, port}; }
  std::optional<NodeId> node_at(const core::Address& address) const;
  /// From now on the name means this address, for everybody; "": it means none, as each does at first.
  void set_name(const std::string& name, const std::string& ip) { names_[name] = ip; }
  /// A name server's answer: addresses with port 0 or else an error, and how long the asker waits for it.
  struct Lookup {
    std::vector<core::Address> addresses;
    std::string error;
    core::Duration takes{};
  };
  /// From now on `answer` is asked for each lookup of the name, in place of what set_name() says.
  void serve_name(const std::string& name, std::function<Lookup()> answer) { served_names_[name] = std::move(answer); }
  Disk& disk(NodeId node) { return nodes_[node]->disk; }
  const Disk& disk(NodeId node) const { return nodes_[node]->disk; }
  Host& host(NodeId node) { return nodes_[node]->host; }
  const Host& host(NodeId node) const { return nodes_[node]->host; }
  /// A machine has no container engine before it is given one. Its containers live as `script_task` says.
  Engine& give_engine(NodeId node, Engine::Traits traits = {});
  Engine* engine(NodeId node) { return host(node).engine().engine(); }
  /// The engine's process ends, with its containers unless it has live restore, and comes back.
  void stop_engine(NodeId node);
  void start_engine(NodeId node);
  /// A machine has no Consul before it is given one, with which it starts.
  Consul& give_consul(NodeId node);
  Consul* consul(NodeId node) { return nodes_[node]->consul.get(); }
  const Consul* consul(NodeId node) const { return nodes_[node]->consul.get(); }
  /// The keys that all of them share.
  std::map<std::string, std::string> consul_keys;
  std::uint64_t consul_key_changes = 0;
  /// The number of requests that each agent has sent to a cloud's metadata service.
  std::map<NodeId, std::uint64_t> metadata_requests;
  /// There is no Vault before it is opened.
  Vault& open_vault();
  Vault* vault() { return vault_.get(); }
  const Vault* vault() const { return vault_.get(); }
  Clock& clock(NodeId node) { return nodes_[node]->clock; }
  core::Now clock_reading(NodeId node) const { return nodes_[node]->clock.read(now_); }
  /// The clock was changed: deadlines are looked at anew.
  void clock_changed(NodeId node) {
    if (is_up(node)) schedule_wake(node, nodes_[node]->machine->deadline());
  }
  Network& network() { return network_; }
  const Network& network() const { return network_; }
  Choices& choices() { return choices_; }
  /// How long every effect of this node takes beyond the usual: a slow machine.
  void set_lag(NodeId node, core::Duration lag) { nodes_[node]->lag = lag; }
  core::Duration lag(NodeId node) const { return nodes_[node]->lag; }

  /// The life of a task that is about to start on a node.
  std::function<TaskLife(NodeId, const Launch&)> script_task;
  /// What the registry has under a name, when a node asks.
  std::function<ImageLife(NodeId, const std::string&)> script_image;
  /// What a site answers; nothing: there is no such site.
  std::function<std::optional<Page>(const core::world::CallHttp&)> script_site;
  /// How an artifact that a node begins to fetch comes in.
  std::function<FetchLife(NodeId, const core::world::FetchArtifact&)> script_fetch;
  /// How much longer than usual a task's file takes to be written.
  std::function<core::Duration(NodeId, const core::world::WriteTaskFile&)> script_write;

  /// Calls `what` at a time of the true clock.
  void at(TrueTime when, std::function<void()> what);

  TrueTime now() const { return now_; }
  /// When the next thing happens.
  TrueTime next() const {
    if (is_wake_next()) return wakes_.first()->due.when;
    return queue_.empty() ? TrueTime::never() : queue_.front().due.when;
  }
  /// Does the next thing. False when nothing will ever happen again.
  bool step();
  /// Does everything up to and at `until`; the time is then `until`.
  void run_until(TrueTime until);

  void watch(Watcher* watcher) { watchers_.push_back(watcher); }
  const std::vector<Watcher*>& watchers() const { return watchers_; }
  /// Over all events and effects so far.
  std::uint64_t trace_hash() const { return trace_.value(); }
  std::uint64_t events() const { return events_; }

  static constexpr std::uint16_t http_port = 4646;
  static constexpr std::uint16_t rpc_port = 4647;
  static constexpr std::uint16_t serf_port = 4648;

 private:
  friend class AgentLink;
  friend class Tcp;
  class Carrier;

  // What is due: an event for one life of a node, or else a call.
  struct Pending {
    std::optional<core::world::Event> event{};
    NodeId node = 0;
    std::uint64_t life = 0;
    std::function<void()> call{};
  };
  // Small and plain, because the heap moves it about.
  struct Scheduled {
    // The first two: something on its way along a stream is to be delivered, if the way is open.
    enum class Kind : std::uint8_t { to_opener, to_acceptor, pending };
    Due due;
    std::uint64_t number = 0;  // of the stream, or in pending_
    Kind kind = Kind::pending;
  };
  struct Later {
    bool operator()(const Scheduled& a, const Scheduled& b) const { return b.due.is_before(a.due); }
  };
  struct DiskWork {
    core::world::DiskBatch batch;
    std::size_t done = 0;  // operations
    std::string error;
    bool begun = false;
    bool syncs = false;
    bool may_retry = false;  // of `error`
  };
  struct Cpu {
    double factor = 1;
    Distribution an_event;
    bool busy = false;
    std::deque<core::world::Event> backlog;
  };
  // What is drawn for one node, each kind from a stream of its own, so that one can be made simple alone.
  struct Chance {
    Stream latency;  // of what the node sends
    Stream network;  // what becomes of it: loss, duplication, reordering
    Stream disk;     // how long the disk takes
    Stream power;    // what a crash or a power loss leaves of unfinished writes
    Stream faults;   // what the disk gets wrong
    Stream traps;    // whether those at fault points strike
    Stream compute;  // how long computations take
    Stream host;     // how long fingerprints and tasks' starts take
    Stream agent;    // a seed for each life of the agent
    Chance(Choices& choices, const std::string& name);
  };
  struct Node {
    std::string name;
    std::string ip;
    MachineFactory factory;
    std::unique_ptr<core::world::Machine> machine;
    Disk disk;
    Host host;
    Clock clock;
    std::uint64_t life = 0;  // of the process: what is meant for an earlier one is dropped
    core::Instant wake_at = core::Instant::never();
    bool paused = false;
    TrueTime runs_since;
    bool powered = true;
    bool booted = false;  // since it has had power
    std::vector<core::world::Event> while_paused;
    std::size_t datagrams_held = 0;  // bytes
    TrueTime disk_free;              // batches are carried out one after the other
    std::list<DiskWork> disk_queue;
    std::vector<std::function<void()>> until_thawed;
    core::Duration lag{};
    std::unique_ptr<Cpu> cpu;  // of slow machines only
    std::unique_ptr<Consul> consul;
    std::size_t syncs_open = 0;  // batches with a sync that are under way
    std::optional<core::world::Exited> exited;
    StreamNumbers streams;
    std::uint64_t next_accepted = 1;  // odd ids
    ApiCallers callers;
    std::vector<std::string> names;  // in its certificate
    std::string chain;               // in a managed cluster: real certificates
    bool speaks_tls = false;
    Chance chance;
    Node(World& world, NodeId id, std::string n, Machinery machinery)
        : name(std::move(n)), host(world, id, std::move(machinery)), chance(world.choices_, name) {}
  };

  Due due_at(TrueTime when) { return {std::max(when, now_), ++order_}; }
  void schedule(Scheduled what);
  /// To be filled in at once.
  Pending& schedule_pending(TrueTime when);
  void schedule_move(TrueTime when, std::uint64_t stream, bool to_opener);
  bool is_wake_next() const {
    return wakes_.first() != nullptr && (queue_.empty() || wakes_.first()->due.is_before(queue_.front().due));
  }
  void deliver(NodeId node, core::world::Event&& event, TrueTime when);
  void schedule_wake(NodeId node, core::Instant deadline);
  void receive(NodeId node, core::world::Event&& event);
  void hold(Node& node, core::world::Event event);
  void take_in(NodeId node, const core::world::Event& event);
  void next_of_backlog(NodeId node);
  core::Duration compute_time(Node& node, const core::world::Compute& compute);
  void keep_busy(NodeId node);
  void handle(NodeId node, const core::world::Event& event);
  void carry_out(NodeId node, core::world::Effects& effects);
  void die(NodeId node);
  void switch_off(NodeId node, Engine::Ending containers);
  void write_disk(NodeId node, core::world::DiskBatch batch);
  void carry_out_next(Node& node, DiskWork& work, const Disk::Fate& fate);
  /// Calls `what` once the disk is not frozen, after all that waited before, unless the process ends first.
  void when_thawed(NodeId node, std::function<void()> what);
  void thaw(NodeId node, std::uint64_t life);
  void start_batch(NodeId node, core::world::DiskBatch batch);
  void begin_batch(NodeId node);
  void end_batch(NodeId node);
  void abandon_batches(NodeId node);
  void read_directory(NodeId node, const core::world::ReadDirectory& read);
  /// True when a trap ended the process's life there.
  bool reached(Edge edge, NodeId node, std::string_view bytes = {});
  bool strike(const FaultPoints::Strikes& strikes, NodeId node);
  void sends(NodeId node, std::string_view bytes, FaultPoints::Strikes& strikes);
  void toggle(CutId cut, bool open, Distribution this_time, Distribution next_time);

  Lookup look_up(const std::string& name) const;
  void send_stream(NodeId node, core::world::SendStream& send);
  void send_datagram(NodeId node, core::world::SendDatagram& send);

  TrueTime now_;
  Timings timings_;
  std::map<std::string, std::string> names_;  // to what they mean
  std::map<std::string, std::function<Lookup()>> served_names_;
  std::unique_ptr<Choices> own_choices_;
  Choices& choices_;
  Stream flaps_;
  Network network_{&now_, [this] { tcp_.paths_changed(); }};
  std::unique_ptr<Vault> vault_;
  FaultPoints fault_points_;
  DamageBudget damage_;
  Troubles troubles_;
  bool on_sync_ = false;  // what is carried out just now answers a sync
  std::vector<std::unique_ptr<Node>> nodes_;
  std::unordered_map<std::string, NodeId> by_ip_;  // looked up, never walked
  Tcp tcp_{*this};
  std::vector<Scheduled> queue_;  // a heap
  std::deque<Pending> pending_;
  std::vector<std::uint64_t> free_pending_;
  Wakes wakes_;
  core::world::Effects spare_effects_;  // kept for its room
  std::uint64_t order_ = 0;
  std::vector<Watcher*> watchers_;
  core::describe::Hasher trace_;
  std::uint64_t events_ = 0;
};

}  // namespace io_sim
