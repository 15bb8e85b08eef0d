// The client's leave and shutdown sequences. Both finish with Effects::left.
//
//   LeaveRequested:     Asking -> Draining -> SayingDown -> TellingConsul
//   ShutdownRequested:  Announcing, or in dev mode KillingTasks -> TellingConsul
//
// Every state has a timeout, so the client exits even if no server responds and no task stops.
#pragma once

#include <variant>

#include "core/client/alloc/allocations.hpp"
#include "core/client/servers/alloc_reports.hpp"
#include "core/client/servers/heartbeat.hpp"
#include "core/client/services/consul_link.hpp"

namespace core::client {

class Shutdown {
 public:
  Shutdown(const Config& config, Calls& calls, ServerLink& link, const Registration& registration, Heartbeat& heartbeat,
           Allocations& allocs, const AllocReports& reports, const ConsulLink& consul)
      : config_(config),
        link_(link),
        registration_(registration),
        heartbeat_(heartbeat),
        allocs_(allocs),
        reports_(reports),
        consul_(consul),
        call_(calls, link) {}

  using Hooks = parts::Hooks<parts::Timer, LeaveRequested, ShutdownRequested, HeartbeatAnswered>;
  void on(Turn& turn, const LeaveRequested&);
  void on(Turn& turn, const ShutdownRequested& request);
  void on(Turn& turn, const HeartbeatAnswered&);
  void wake(Turn& turn);
  Instant deadline() const;

 private:
  struct Staying {};
  struct Asking {  // requests a drain from the servers
    Instant limit;
    Instant retry_at = Instant::never();
  };
  struct Draining {  // waits until all allocations have ended and are reported
    Instant limit;
  };
  struct SayingDown {};
  struct Announcing {  // tells the servers that the agent or its machine stops
    Instant limit;
    wire::rpc::Stop stop;
  };
  struct KillingTasks {
    Instant limit;
  };
  struct TellingConsul {  // deregisters the stopped services from Consul
    Instant limit;
  };

  void ask(Turn& turn, Instant limit);
  void say_down(Turn& turn, bool is_late);
  void announce(Turn& turn, Announcing announcing);
  void finish(Turn& turn);

  const Config& config_;
  const ServerLink& link_;
  const Registration& registration_;
  Heartbeat& heartbeat_;
  Allocations& allocs_;
  const AllocReports& reports_;
  const ConsulLink& consul_;
  ServerCall call_;
  std::variant<Staying, Asking, Draining, SayingDown, Announcing, KillingTasks, TellingConsul> state_;
};

}  // namespace core::client
