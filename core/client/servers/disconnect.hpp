// Stops the allocations that may not run without the servers (`stop_on_client_after`), when no heartbeat has been
// answered for that long. The servers have given their work to other nodes by then, or are about to.
#pragma once

#include "core/client/alloc/allocations.hpp"
#include "core/client/servers/heartbeat.hpp"

namespace core::client {

class Disconnect {
 public:
  Disconnect(Allocations& allocs, const Heartbeat& heartbeat) : allocs_(allocs), heartbeat_(heartbeat) {}

  void on(Turn& turn, const ClientStarted&) { started_at_ = turn.now.instant; }
  void wake(Turn& turn);
  Instant deadline() const;

 private:
  Instant stop_at(const AllocRunner& runner) const;

  Allocations& allocs_;
  const Heartbeat& heartbeat_;
  Instant started_at_;
};

}  // namespace core::client
