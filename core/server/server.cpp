// The list of the server's parts, and how an event passes through it. No feature has state here.
#include "core/server/server.hpp"

#include <algorithm>
#include <array>
#include <concepts>
#include <cstring>
#include <iterator>
#include <utility>

#include <boost/mp11/algorithm.hpp>

#include "core/crypto/seal.hpp"
#include "core/keyring/root_keys.hpp"
#include "core/parts/parts.hpp"
#include "core/server/archive/saving.hpp"
#include "core/server/consensus/impairment.hpp"
#include "core/server/consensus/raft_link.hpp"
#include "core/server/keys/token_renewal.hpp"
#include "core/server/keys/unwrapping.hpp"
#include "core/server/membership/leave.hpp"
#include "core/server/membership/transfer.hpp"
#include "core/server/requests/api_requests.hpp"
#include "core/server/requests/rpc_router.hpp"
#include "core/server/start/startup.hpp"

namespace core::server {

using parts::Wired;

// Each row names a part, and then all that it uses: only parts that come before it. They are constructed, told and
// woken in this order.
// clang-format off
using ServerParts = parts::Parts<
    Wired<Replica,         Config, Calls>,
    Wired<KeyUnwrapping,   Config, Calls, Replica>,
    Wired<TokenRenewal,    Config, Calls>,
    Wired<GossipPool,      Config, Calls, Replica>,
    Wired<ClusterIdentity, Replica, GossipPool>,
    Wired<Levels,          Config, Replica, GossipPool, ClusterIdentity>,
    Wired<Startup,         Config, Rng, Calls, Replica, GossipPool, Levels>,
    Wired<Bootstrap,       Config, Calls, Replica, GossipPool>,
    Wired<Impairment,      Replica, GossipPool>,
    Wired<AllocQueries,    NodeCredentials, Replica, GossipPool>,
    Wired<LeaderRole,      Config, Rng, Calls, NodeCredentials, Replica, GossipPool, ClusterIdentity>,
    Wired<RaftLink,        Config, Replica, GossipPool, ClusterIdentity, LeaderRole>,
    Wired<ApiRequests,     Replica, LeaderRole>,
    Wired<Transfer,        Replica, LeaderRole>,
    Wired<RpcRouter,       Calls, Replica, GossipPool, Bootstrap, AllocQueries, LeaderRole>,
    Wired<Saving,          Calls, Replica>,
    Wired<Leave,           Replica, GossipPool, LeaderRole>>;
// clang-format on

template <class Hook>
struct IsCalled
    : std::bool_constant<std::same_as<Hook, parts::Timer> || boost::mp11::mp_contains<Notice, Hook>::value> {};
template <base::AlternativeOf<EventKinds> Hook>
struct IsCalled<Hook> : std::bool_constant<!parts::HasToken<Hook> && !parts::OneOf<Hook, Answered, world::Woken>> {};
template <base::AlternativeOf<Consensus::OutputKinds> Hook>
struct IsCalled<Hook> : std::bool_constant<!parts::OneOf<Hook, Consensus::Send, Consensus::Broken>> {};
static_assert(ServerParts::has_valid_hooks<Turn, IsCalled>());

class Server::Machine {
 public:
  Machine(Config config, Rng rng, parts::CallSection calls)
      : config_(std::move(config)), rng_(rng), calls_(calls), parts_(*this) {}

  /// Returns what a row of the list names.
  template <class T>
  T& get() {
    if constexpr (std::same_as<T, Config>)
      return config_;
    else if constexpr (std::same_as<T, Rng>)
      return rng_;
    else if constexpr (std::same_as<T, Calls>)
      return calls_;
    else if constexpr (std::same_as<T, NodeCredentials>)
      return credentials_;
    else
      return parts_.find<T>();
  }
  Replica& replica() { return get<Replica>(); }
  LeaderRole& leader() { return get<LeaderRole>(); }

  void handle(Now now, const Event& event, Effects& effects) {
    if (phase_ == Phase::broken) return;
    Turn turn{now, effects, notices_};
    base::visit([&](const auto& what) { dispatch(turn, what); }, event);
    finish_turn(turn);
  }
  void take_files(Now now, world::DirectoryRead read, Effects& effects) {
    if (phase_ == Phase::broken) return;
    Turn turn{now, effects, notices_};
    const parts::Ticket ticket{read.token.value};
    calls_.deliver(turn, ticket, std::move(read));
    finish_turn(turn);
  }

  Instant deadline() const {
    if (phase_ == Phase::running) return parts_.deadline();
    return phase_ == Phase::created ? Instant{} : Instant::never();
  }

 private:
  enum class Phase { created, starting, running, broken };
  static constexpr std::size_t max_early_events = 4096;

  // An answer goes to the owner of its call, and any other event to the parts.
  template <class T>
  void dispatch(Turn& turn, const T& event) {
    if constexpr (parts::HasToken<T>)
      calls_.deliver(turn, {event.token.value}, event);
    else if (phase_ == Phase::running)
      parts_.tell(turn, event);
    else
      hold(turn, event);
  }
  void dispatch(Turn& turn, const Answered& answer) { calls_.deliver(turn, {answer.call.value}, answer); }
  // The queues are drained after each part, so that no duty is woken after Raft has stepped down.
  void dispatch(Turn& turn, const world::Woken&) {
    if (phase_ == Phase::running) return parts_.wake(turn, [&] { drain(turn); });
    if (std::exchange(phase_, Phase::starting) == Phase::created) get<Startup>().begin(turn);
  }

  // A crowd of clients gets only half of the room, so that it does not displace the agent's own events. Their further
  // calls are refused, because a client waits for minutes on a blocking query that was dropped.
  template <class T>
  void hold(Turn& turn, const T& event) {
    if (early_.size() < (parts::OneOf<T, Asked, AskerLost> ? max_early_events / 2 : max_early_events)) {
      early_.emplace_back(event);
    } else if constexpr (std::same_as<T, Asked>) {
      if (event.call != wire::rpc::CallId{}) turn.reply(event, no_leader());
    }
  }

  void finish_turn(Turn& turn) {
    drain(turn);
    calls_.flush(turn);
    if (phase_ == Phase::starting) finish_start(turn);
  }

  void finish_start(Turn& turn) {
    if (get<Startup>().has_failed()) phase_ = Phase::broken;
    if (!replica().has_raft()) return;
    phase_ = Phase::running;
    turn.tell(Started{});
    drain(turn);
    for (const Event& event : std::exchange(early_, {})) handle(turn.now, event, turn.effects);
  }

  void drain(Turn& turn) {
    while (!notices_.empty() || replica().has_output() || turn.needs_scheduling) take_next(turn);
  }

  // Scheduling comes last, so that it sees the evaluations of all commands that were applied together.
  void take_next(Turn& turn) {
    if (!notices_.empty()) return base::visit([&](const auto& notice) { parts_.tell(turn, notice); }, notices_.take());
    if (replica().has_output()) {
      Consensus::Output output = replica().take_output();
      return base::visit([&](auto& what) { announce(turn, what); }, output);
    }
    turn.needs_scheduling = false;
    leader().schedule(turn);
  }

  void announce(Turn& turn, const auto& output) { parts_.tell(turn, output); }
  void announce(Turn& turn, Consensus::Send& send) { get<RaftLink>().send(turn, send); }
  void announce(Turn& turn, Consensus::Applied& applied) {
    parts_.tell(turn, applied);
    std::ranges::move(applied.result.touched, std::back_inserter(turn.effects.touched));
    if (applied.result.replaced) parts_.tell(turn, Consensus::StateReplaced{});
  }
  void announce(Turn& turn, Consensus::Broken& broken) {
    phase_ = Phase::broken;
    turn.output(Broken{std::move(broken.reason)});
  }

  Config config_;
  Rng rng_;
  NodeCredentials credentials_{config_.pure_results};
  Calls calls_;  // must outlive the parts
  base::Queue<Notice> notices_;
  Phase phase_ = Phase::created;
  std::vector<Event> early_;  // events that arrived before the disk was read
  ServerParts parts_;
};

Server::Server(Config config, Rng rng, parts::CallSection calls)
    : machine_(std::make_unique<Machine>(std::move(config), rng, calls)) {}
Server::~Server() = default;
Server::Server(Server&&) noexcept = default;
void Server::handle(Now now, const Event& event, Effects& effects) { machine_->handle(now, event, effects); }
void Server::take_files(Now now, world::DirectoryRead read, Effects& effects) {
  machine_->take_files(now, std::move(read), effects);
}
Instant Server::deadline() const { return machine_->deadline(); }

const EventLog& Server::event_log() const {
  static const EventLog empty;
  return machine_->replica().is_open() ? machine_->replica()->event_log() : empty;
}

const state::State& Server::state() const {
  static const state::State empty;
  return machine_->replica().is_open() ? machine_->replica()->state() : empty;
}
const raft::Raft* Server::raft() const { return machine_->replica().is_open() ? machine_->replica()->raft() : nullptr; }
const Snapshotting::Stats& Server::snapshots() const {
  static const Snapshotting::Stats none;
  return machine_->replica().is_open() ? machine_->replica()->snapshot_stats() : none;
}
const gossip::Gossip* Server::gossip() const {
  return machine_->get<GossipPool>().is_open() ? &machine_->get<GossipPool>()->gossip() : nullptr;
}
const std::string& Server::id() const { return machine_->get<Startup>().id(); }
const SchedulerWorkers& Server::schedulers() const { return machine_->get<Config>().schedulers; }
model::RootKey Server::make_root_key(std::string key_id, WallTime now) const {
  return keyring::make_root_key(machine_->get<Config>().keyring.secret.data, std::move(key_id), now);
}
std::string Server::new_secret(std::string_view public_id) const {
  const std::string bytes = crypto::derive(machine_->get<Config>().keyring.secret.data, public_id, "ACL token", 16);
  std::array<std::uint64_t, 2> halves{};
  std::memcpy(halves.data(), bytes.data(), sizeof halves);
  return base::uuid_of(halves[0], halves[1]);
}
bool Server::is_leader() const { return machine_->replica().is_open() && machine_->replica()->is_leader(); }
bool Server::is_established() const { return machine_->leader().is_established(); }
bool Server::has_caught_up() const { return machine_->replica().is_open() && machine_->replica()->has_caught_up(); }
bool Server::knows_deployments() const {
  return machine_->replica().is_open() && machine_->leader().knows(level_of_deployments);
}
bool Server::knows_admissions() const {
  return machine_->replica().is_open() && machine_->leader().knows(state::level_of_admissions);
}
bool Server::is_client_of(const model::Node& node, std::string_view shown, WallTime now) {
  return machine_->get<NodeCredentials>().refusal(state(), node, shown, now) == std::nullopt;
}
bool Server::holds_lease(Now now) const { return raft() != nullptr && raft()->lease_valid(now.instant); }
std::optional<Address> Server::leader_address() const { return machine_->get<GossipPool>().leader_address(); }

Duration Server::last_contact(Now now) const {
  if (raft() == nullptr || is_leader()) return Duration{};
  const auto heard = raft()->last_contact(now.instant);
  return heard ? now.instant - *heard : Duration::max();
}

std::vector<std::string> Server::server_addresses() const {
  return machine_->get<ClusterIdentity>().server_addresses();
}

std::vector<base::Metric> Server::metrics(Now now) const {
  if (!machine_->replica().is_open()) return {};
  std::vector<base::Metric> out = machine_->replica()->metrics(now.instant);
  machine_->get<RaftLink>().add_metrics(out);
  out.push_back(base::Metric::counter_of("nomad.member.duplicate_id", machine_->get<GossipPool>()->duplicate_ids()));
  machine_->leader().add_metrics(out);
  return out;
}

const Autopilot& Server::autopilot() const {
  static const Autopilot none;
  return machine_->leader().leadership() ? machine_->leader().leadership()->get<PeerSet>().autopilot() : none;
}
model::AutopilotConfig Server::autopilot_config() const { return machine_->leader().autopilot_config(); }

std::vector<std::string> Server::unheard_nodes(Now now) const {
  if (!machine_->leader().leadership()) return {};
  return machine_->leader().leadership()->get<Nodes>().unheard(now);
}

Server::Stats Server::stats() const {
  if (!machine_->leader().leadership()) return {};
  const auto& scheduling = machine_->leader().leadership()->get<Scheduling>();
  const EvalBroker::Stats broker = scheduling.broker();
  return {broker.ready,
          broker.waiting,
          broker.outstanding,
          scheduling.blocked(),
          scheduling.plans_waiting(),
          machine_->leader().leadership()->get<Nodes>().watched()};
}

}  // namespace core::server

template class core::base::Variant<core::server::EventKinds>;
template class core::base::Variant<core::server::OutputKinds>;
