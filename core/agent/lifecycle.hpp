// The lifecycle of the process, from its first event to world::Exited.
//
//   Fresh -> Running -> [StoppingClient | Leaving] -> [Deregistering] -> Ended
//
// A signal or ExitWanted advances the state. In Deregistering, no other part gets events or wake-ups: the agent only
// waits for Consul to remove its services. After Ended, all events are ignored.
#pragma once

#include <variant>

#include "core/agent/discovery/consul_presence.hpp"
#include "core/agent/halves/client_half.hpp"
#include "core/agent/halves/server_half.hpp"

namespace core::agent {

class Lifecycle {
 public:
  Lifecycle(const Config& config, ServerHalf& server, ClientHalf& client, ConsulPresence& consul)
      : config_(config), server_(server), client_(client), consul_(consul) {}

  /// Whether the agent's other parts still receive events and wake-ups.
  bool is_up() const { return !is<Fresh>() && !is<Deregistering>() && !is<Ended>(); }
  bool is_stopping() const { return !is<Fresh>() && !is<Running>(); }
  /// Call this first for each event. Returns false if the agent is exiting and other parts must not get the event.
  bool admits(Turn& turn, const world::Event& event);
  /// Reports that the process was paused for `time` before this event (clock.hpp).
  void stood_still(Turn& turn, Duration time);

  using Hooks =
      parts::Hooks<parts::Timer, parts::Work, world::Signalled, ExitWanted, Stopping, Exiting, world::NetworkChanged>;
  /// Exits if the machine has a new address, which an agent takes only at its start.
  void on(Turn& turn, const world::NetworkChanged& event);
  void on(Turn& turn, const world::Signalled& event);
  void on(Turn& turn, const ExitWanted& event);
  /// Lifecycle sends these two notices, and continues here once all other parts have handled them.
  void on(Turn& turn, const Stopping&);
  void on(Turn& turn, const Exiting&);
  /// Handles a client that has failed or left.
  bool work(Turn& turn);
  /// While is_up() is false, this is the deadline of the whole agent.
  Instant deadline() const;
  /// This part has a deadline only while the agent is not up, and admits() handles it.
  static void wake(Turn&) {}

 private:
  struct Fresh {};
  struct Running {};
  struct StoppingClient {  // it announces the stop, and stops its plugins and in dev mode its tasks
    bool machine_stops = false;
  };
  struct Leaving {};  // the client leaves the cluster first, then the server
  struct Deregistering {
    ExitWanted exit;
    Instant until;
  };
  struct Ended {
    ExitWanted exit;
  };

  template <class State>
  bool is() const {
    return base::holds_alternative<State>(state_);
  }
  void start(Turn& turn);
  void client_left(Turn& turn);
  void end(Turn& turn, ExitWanted exit);

  const Config& config_;
  ServerHalf& server_;
  ClientHalf& client_;
  ConsulPresence& consul_;
  std::variant<Fresh, Running, StoppingClient, Leaving, Deregistering, Ended> state_;
};

}  // namespace core::agent
