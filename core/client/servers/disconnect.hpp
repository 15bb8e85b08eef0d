// Stops the allocations that may not run without the servers (`stop_on_client_after`), when no heartbeat has been
// answered for that long. The servers have given their work to other nodes by then, or are about to.
//
// A restart of the agent must not give them more time. So while there are such allocations, each answer is followed by
// a note on the disk of when the next heartbeat is due, and a new life of the agent counts from there.
#pragma once

#include "core/client/alloc/allocations.hpp"
#include "core/client/servers/heartbeat.hpp"
#include "core/client/store.hpp"

namespace core::client {

class Disconnect {
 public:
  Disconnect(Calls& calls, const Store& store, Allocations& allocs, const Heartbeat& heartbeat)
      : store_(store), allocs_(allocs), heartbeat_(heartbeat), calls_(calls) {}

  void on(Turn& turn, const ClientStarted& started);
  void on(Turn& turn, const Registered& registered);
  void on(Turn& turn, const HeartbeatAnswered&) { heard(turn); }
  void wake(Turn& turn);
  Instant deadline() const;

 private:
  void heard(Turn& turn);
  Instant stop_at(const AllocRunner& runner) const;

  const Store& store_;
  Allocations& allocs_;
  const Heartbeat& heartbeat_;
  Calls::Owner calls_;
  Instant heard_at_;                // from the servers; until then, when this life of the agent began
  Duration ttl_{};                  // that they gave then
  Duration silent_before_start_{};  // since a heartbeat was due; zero once they have been heard
  WallTime due_to_note_;            // not set: the disk has the newest
};

}  // namespace core::client
