// Stops allocations when no heartbeat has succeeded for their `stop_on_client_after`. By then the servers have
// rescheduled them or are about to.
//
// An agent restart must not extend this time limit. While any allocation sets `stop_on_client_after`, the client
// persists the next heartbeat's due time after each response. A restarted agent measures the disconnection from that
// time.
//
// Nor must a suspension of the machine extend it. The agent's clock leaves such pauses out, so they are added here.
// After a pause that the servers have certainly noticed, the tasks stop at once. After a shorter one, a heartbeat gets
// its chance first. The wall clock plays no part in this, because a step of it looks the same as a pause.
#pragma once

#include "core/client/alloc/allocations.hpp"
#include "core/client/deadlines.hpp"
#include "core/client/servers/heartbeat.hpp"
#include "core/client/store.hpp"

namespace core::client {

class Disconnect {
 public:
  Disconnect(Calls& calls, const Store& store, Allocations& allocs, const Heartbeat& heartbeat)
      : store_(store), allocs_(allocs), heartbeat_(heartbeat), calls_(calls) {}

  using Hooks =
      parts::Hooks<parts::Timer, ClientStarted, Registered, HeartbeatAnswered, AllocChanged, AllocRemoved, StoodStill>;
  void on(Turn& turn, const ClientStarted& started);
  void on(Turn& turn, const Registered& registered);
  void on(Turn& turn, const HeartbeatAnswered&);
  void on(Turn&, const AllocChanged& changed) { follow(changed.alloc_id); }
  void on(Turn&, const AllocRemoved& removed) { limits_.erase(removed.alloc_id); }
  void on(Turn& turn, const StoodStill& pause);
  void wake(Turn& turn);
  Instant deadline() const;

 private:
  void heard(Turn& turn);
  void follow(const std::string& alloc_id);

  const Store& store_;
  Allocations& allocs_;
  const Heartbeat& heartbeat_;
  Calls::Owner calls_;
  Deadlines limits_;             // each `stop_on_client_after`, counted from Instant{}
  Instant last_contact_at_;      // time of the last server contact; initially the agent's start time
  Duration ttl_{};               // heartbeat TTL received at the last contact
  Duration overdue_at_start_{};  // how long the heartbeat was overdue at startup; zero after contact
  Duration paused_{};            // how long the agent has stood still since the last contact
  Instant woke_at_;              // the end of the last of those pauses
  Instant confirm_by_;           // no stop before then, because a doubtful answer has come
  WallTime due_to_persist_;      // due time to persist; unset if the disk is up to date
};

}  // namespace core::client
