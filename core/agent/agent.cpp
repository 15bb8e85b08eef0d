// The list of the agent's parts, and how an event passes through it. No feature has state here.
#include "core/agent/agent.hpp"

#include <concepts>
#include <utility>

#include "core/agent/clock.hpp"
#include "core/agent/discovery/consul_search.hpp"
#include "core/agent/discovery/server_search.hpp"
#include "core/agent/halves/client_calls.hpp"
#include "core/agent/halves/server_outputs.hpp"
#include "core/agent/lifecycle.hpp"
#include "core/agent/requests/audit_log.hpp"
#include "core/agent/requests/blocking.hpp"
#include "core/agent/requests/http_requests.hpp"
#include "core/agent/requests/router.hpp"
#include "core/agent/requests/server_requests.hpp"
#include "core/agent/requests/steps.hpp"
#include "core/agent/requests/view.hpp"
#include "core/agent/requests/writes.hpp"
#include "core/agent/rpc/certificate.hpp"
#include "core/agent/rpc/inbox.hpp"
#include "core/agent/rpc/regions.hpp"
#include "core/agent/streams/event_follows.hpp"
#include "core/agent/streams/exec_sessions.hpp"
#include "core/agent/streams/inspections.hpp"
#include "core/agent/streams/log_follows.hpp"
#include "core/agent/telemetry/incidents.hpp"
#include "core/agent/telemetry/machine_warnings.hpp"
#include "core/agent/telemetry/port_checks.hpp"
#include "core/agent/telemetry/problem_watch.hpp"
#include "core/agent/upkeep/backups.hpp"
#include "core/agent/upkeep/generations.hpp"
#include "core/agent/upkeep/gossip_keys.hpp"
#include "core/agent/upkeep/own_machine.hpp"
#include "core/agent/upkeep/renewal.hpp"
#include "core/agent/world_calls.hpp"
#include "core/parts/parts.hpp"

namespace core::agent {

// A row names a part, then what its constructor takes: Config, Rng, Calls, and parts above it. Beside `on`, `wake` and
// `deadline` (core/parts/parts.hpp), a part may have:
//
//   bool work(Turn&);     does one queued thing, if there is any. The first part that has work goes first
//   bool settle(Turn&);   runs once for each event, when no part has work; true if it may have made some
//   void add_metrics(Now, std::vector<base::Metric>&) const;
//
// The order of the rows is the order of effects. Three things rest on it beyond that: all that the halves and the
// connections have queued is taken before ChangedRows wakes anybody, Router hears of changed rows before
// BlockingQueries starts new computations, and Lifecycle is the last to get Stopping and Exiting.
// clang-format off
struct PartList : parts::Parts<
    parts::Wired<ServerHalf,      Config, Rng, Calls>,
    parts::Wired<ClientHalf,      Config, Rng, Calls>,
    parts::Wired<Admissions,      Config, ServerHalf>,
    parts::Wired<Rpc,             Config, Calls, Admissions>,
    parts::Wired<KnownServers,    Config, ServerHalf, ClientHalf>,
    parts::Wired<NodePaths,       ServerHalf>,
    parts::Wired<RequestLog>,
    parts::Wired<Replies,         Calls, ServerHalf, Rpc, RequestLog>,
    parts::Wired<LeaderWatch,     ServerHalf>,
    parts::Wired<Held,            ServerHalf, Replies>,
    parts::Wired<Identities,      Config, ServerHalf, Rpc, KnownServers, Replies, Held>,

    parts::Wired<ServerOutputs,   Calls, ServerHalf, ClientHalf, Rpc>,
    parts::Wired<ClientCalls,     Calls, ServerHalf, ClientHalf, Rpc>,
    parts::Wired<Inbox,           Config, ServerHalf, Rpc, NodePaths, Identities>,
    parts::Wired<ChangedRows,     ServerHalf>,

    parts::Wired<EventFollows,    Config, Calls, ServerHalf, Replies, Identities>,
    parts::Wired<Monitors,        Config, Replies>,
    parts::Wired<AuditLog,        Config, Rng, Calls>,
    parts::Wired<HttpRequests,    Config, RequestLog, Monitors>,
    parts::Wired<ClientRequests,  ClientHalf, Replies>,
    parts::Wired<Router,          Config, Rng, Calls, ServerHalf, ClientHalf, Replies, Held, ClientRequests>,
    parts::Wired<BlockingQueries, Replies>,
    parts::Wired<Writes,          Calls, ServerHalf, Replies, Held>,
    parts::Wired<Steps,           Calls, Replies>,
    parts::Wired<ServerRequests,  Calls, ServerHalf, Replies>,
    parts::Wired<Forwarder,       ServerHalf, Rpc, Replies>,
    parts::Wired<NextHop,         ServerHalf, Rpc, KnownServers, NodePaths, Replies, Held, Forwarder>,
    parts::Wired<Regions,         Config, ServerHalf, Rpc, KnownServers, Replies, Forwarder, NextHop>,
    parts::Wired<LogFollows,      Calls, ClientHalf, Replies>,
    parts::Wired<ExecSessions,    Config, ClientHalf, Replies>,
    parts::Wired<Inspections,     Calls, Replies>,

    parts::Wired<Usage,           Calls, ClientHalf, Replies>,
    parts::Wired<Publishing,      Config, Usage>,
    parts::Wired<Incidents>,
    parts::Wired<ProblemWatch,    Config, Calls, ServerHalf>,
    parts::Wired<MachineWarnings, Config, Calls, ServerHalf, ClientHalf, Admissions>,
    parts::Wired<Certificate,     Config>,
    parts::Wired<Settings,        Config, ServerHalf, ClientHalf, Replies>,
    parts::Wired<Views,           Config, Calls, ServerHalf, ClientHalf, Settings, Identities, Publishing>,

    parts::Wired<Renewal,         Calls, Admissions, ServerHalf, ClientHalf, Rpc>,
    parts::Wired<Generations,     Config, Calls, ServerHalf, Admissions, Rpc>,
    parts::Wired<GossipKeys,      Config, Calls, ServerHalf, Admissions, Rpc>,
    parts::Wired<PortChecks,      Config, ServerHalf, Admissions, Rpc>,
    parts::Wired<Backups,         Config, Calls, ServerHalf>,
    parts::Wired<OwnMachine,      Config, Calls, ClientHalf>,
    parts::Wired<Names,           Config, Calls>,
    parts::Wired<Joiner,          Config, Calls, ServerHalf, ClientHalf, Replies, Names>,
    parts::Wired<ServerSearch,    ServerHalf, ClientHalf, Admissions, Replies, Joiner, Rpc>,
    parts::Wired<ConsulPresence,  Config, Rng, Calls>,
    parts::Wired<ConsulSearch,    Config, Calls, ServerHalf, Joiner, ConsulPresence>,
    parts::Wired<Lifecycle,       Config, ServerHalf, ClientHalf, ConsulPresence>> {
  using Parts::Parts;
};
// clang-format on

template <class Hook>
struct IsCalled : std::bool_constant<parts::OneOf<Hook, parts::Timer, parts::Work, parts::Settle, parts::Metrics> ||
                                     base::AlternativeOf<Hook, NoticeKinds>> {};
template <base::AlternativeOf<world::EventKinds> Hook>
struct IsCalled<Hook> : std::bool_constant<!parts::HasToken<Hook> && !std::same_as<Hook, world::Woken>> {};
template <base::AlternativeOf<api::OutcomeKinds> Outcome>
struct IsCalled<Routed<Outcome>> : std::true_type {};
static_assert(PartList::has_valid_hooks<Turn, IsCalled>());

class Agent::Assembly final : public Dispatcher {
 public:
  Assembly(Config config, std::uint64_t seed) : config_(std::move(config)), rng_(seed), parts_(*this) {}

  /// What a row of the list names.
  template <class T>
  T& get() {
    if constexpr (std::same_as<T, Config>)
      return config_;
    else if constexpr (std::same_as<T, Rng>)
      return rng_;
    else if constexpr (std::same_as<T, Calls>)
      return calls_;
    else
      return parts_.find<T>();
  }

  /// Returns the steps that requests have cost.
  std::uint64_t handle(Now now, const world::Event& event, world::Effects& effects) {
    const Duration stood_still = clock_.advance(now, [this] { return own_deadline(); });
    const std::size_t from = effects.size();
    Turn turn{now, effects, *this};
    const bool is_admitted = get<Lifecycle>().admits(turn, event);
    tell_notices(turn);
    if (is_admitted) {
      if (stood_still > Duration{}) get<Lifecycle>().stood_still(turn, stood_still);
      base::visit([&](const auto& what) { dispatch(turn, what); }, event);
      finish(turn);
      if (get<Lifecycle>().is_up()) get<AuditLog>().record_responses(turn, from);
    }
    calls_.flush(turn);
    get<Monitors>().filter_lines(turn, from);
    check(turn.notices.empty(), "every notice is delivered in the turn that sends it");
    return turn.steps;
  }
  Instant deadline() const { return clock_.outside(own_deadline()); }
  std::unique_ptr<api::View> view_between_events(Now now) {
    now.instant = clock_.inside(now.instant);
    world::Effects none;
    Turn turn{now, none, *this};
    return view(turn);
  }

  void notify(Turn& turn, const Notice& notice) override {
    base::visit([&](const auto& what) { parts_.tell(turn, what); }, notice);
  }
  void route(Turn& turn, ApiRequest request, bool timed_out) override {
    if (!get<AuditLog>().holds(turn, request)) get<Router>().route(turn, std::move(request), timed_out);
  }
  void carry_out(Turn& turn, ApiRequest& request, api::Outcome outcome) override {
    base::visit([&]<class T>(T& what) { parts_.tell(turn, Routed<T>{request, what}); }, outcome);
  }
  std::unique_ptr<api::View> view(Turn& turn) override { return get<Views>().view(turn); }
  std::vector<base::Metric> metrics(Now now) override {
    std::vector<base::Metric> out;
    parts_.each([&]<class Part>(const Part& part) {
      if constexpr (parts::Lists<Part, parts::Metrics>) part.add_metrics(now, out);
    });
    return out;
  }

 private:
  // An answer goes to the owner of its ticket, and any other event to the parts that have an `on` for it. An event that
  // nobody takes does not compile.
  template <class Event>
  void dispatch(Turn& turn, const Event& event) {
    if constexpr (std::same_as<Event, world::Woken>) {
      parts_.wake(turn, [&] { tell_notices(turn); });
      for (parts::Waiting& call : calls_.wake(turn, turn.now.instant)) turn.notify(CallTimedOut{std::move(call)});
    } else if constexpr (requires {
                           event.token;
                           event.more;
                         }) {
      calls_.deliver(turn, {event.token.value}, event, event.more);
    } else if constexpr (parts::HasToken<Event>) {
      if (get<ServerHalf>().deliver(turn, event) || get<ClientHalf>().deliver(turn, event)) return;
      calls_.deliver(turn, {event.token.value}, event);
    } else {
      parts_.tell(turn, event);
    }
  }

  void finish(Turn& turn) {
    drain(turn);
    parts_.each([&]<class Part>(Part& part) {
      if constexpr (parts::Lists<Part, parts::Settle>)
        if (part.settle(turn) || !turn.notices.empty()) drain(turn);
    });
  }

  void drain(Turn& turn) {
    const auto works = [&]<class Part>(Part& part) {
      if constexpr (parts::Lists<Part, parts::Work>)
        return part.work(turn);
      else
        return false;
    };
    tell_notices(turn);
    while (parts_.any(works)) tell_notices(turn);
  }

  void tell_notices(Turn& turn) {
    while (!turn.notices.empty()) tell_batch(turn);
  }
  // A function of its own, so that the frequent check above is inlined.
  void tell_batch(Turn& turn) {
    for (const Notice& notice : std::exchange(turn.notices, {})) notify(turn, notice);
  }

  Instant own_deadline() const {
    const auto& lifecycle = parts_.find<Lifecycle>();
    return lifecycle.is_up() ? std::min(parts_.deadline(), calls_.deadline()) : lifecycle.deadline();
  }

  Config config_;
  Rng rng_;
  Clock clock_;
  Calls calls_;  // before the parts, whose owners it has to outlive
  PartList parts_;
};

Agent::Agent(Config config, std::uint64_t seed) : assembly_(std::make_unique<Assembly>(std::move(config), seed)) {}
Agent::~Agent() = default;

void Agent::handle(Now now, const world::Event& event, world::Effects& effects) {
  steps_on_loop_ = assembly_->handle(now, event, effects);
}
Instant Agent::deadline() const { return assembly_->deadline(); }
std::uint64_t Agent::steps_on_loop() const { return steps_on_loop_; }

std::span<const world::StreamId> Agent::urgent_streams() const { return assembly_->get<Inbox>().raft_connections(); }

world::Phase Agent::phase() const {
  if (assembly_->get<Lifecycle>().is_stopping()) return world::Phase::stopping;
  const bool has_read =
      (server() == nullptr || server()->raft() != nullptr) && (client() == nullptr || client()->has_started());
  return has_read && !assembly_->get<Joiner>().is_starting() ? world::Phase::running : world::Phase::starting;
}

const server::Server* Agent::server() const { return assembly_->get<ServerHalf>().get(); }
const client::Client* Agent::client() const { return assembly_->get<ClientHalf>().get(); }
std::unique_ptr<const api::View> Agent::view(Now now) const { return assembly_->view_between_events(now); }

}  // namespace core::agent
