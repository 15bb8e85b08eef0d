// The life of the process, from its first event to world::Exited.
//
//   Fresh -> Running -> [EndingTasks | Leaving] -> [Deregistering] -> Ended
//
// A signal or ExitWanted moves it on. While it is Deregistering, no other part is told or woken: the agent only waits
// for Consul to drop its services. After Ended nothing happens at all.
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

  /// Whether the other parts take events and have deadlines.
  bool is_up() const { return !is<Fresh>() && !is<Deregistering>() && !is<Ended>(); }
  bool is_stopping() const { return !is<Fresh>() && !is<Running>(); }
  /// Call it first with each event. False: the agent is ending, and the event concerns nobody else.
  bool admits(Turn& turn, const world::Event& event);
  /// The process stood still for so long before this event (clock.hpp).
  void stood_still(Turn& turn, Duration time);

  void on(Turn& turn, const world::Signalled& event);
  void on(Turn& turn, const ExitWanted& event);
  /// Takes up that the client has failed or left.
  bool work(Turn& turn);
  /// Also the agent's deadline while it is not up.
  Instant deadline() const;

 private:
  struct Fresh {};
  struct Running {};
  struct EndingTasks {};  // in dev mode, where tasks do not outlive the agent
  struct Leaving {};      // the client first, then the server
  struct Deregistering {
    ExitWanted exit;
    Instant until;
  };
  struct Ended {};

  template <class State>
  bool is() const {
    return std::holds_alternative<State>(state_);
  }
  void start(Turn& turn);
  void client_left(Turn& turn);
  void end(Turn& turn, ExitWanted exit);

  const Config& config_;
  ServerHalf& server_;
  ClientHalf& client_;
  ConsulPresence& consul_;
  std::variant<Fresh, Running, EndingTasks, Leaving, Deregistering, Ended> state_;
};

}  // namespace core::agent
