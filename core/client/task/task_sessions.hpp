// Forwards exec sessions and resource usage requests to the task's driver. Results go to the agent in
// Effects::of_tasks. The host carries out forwarded connections, whatever the driver.
//
// The allocation of a one-off job (core/model/one_off.hpp) is stopped when its last session ends, or when none has been
// opened in time. No session survives a restart of the agent, so that timeout ends the allocation then, too.
#pragma once

#include <map>
#include <string>

#include "core/client/alloc/allocations.hpp"
#include "core/client/node/drivers.hpp"

namespace core::client {

class TaskSessions {
 public:
  TaskSessions(Drivers& drivers, const Allocations& allocs) : drivers_(drivers), allocs_(allocs) {}

  using Hooks = parts::Hooks<parts::Timer, AllocChanged, world::OpenSession, world::SendToSession, world::ResizeSession,
                             world::CloseSession, world::MeasureTask, world::SessionOutput, world::SessionEnded,
                             world::TaskMeasured>;
  void on(Turn& turn, const AllocChanged& changed);
  void wake(Turn& turn);
  Instant deadline() const;

  void on(Turn& turn, const world::OpenSession& session);
  void on(Turn& turn, const world::SendToSession& input) { pass_on(turn, input.session, input); }
  void on(Turn& turn, const world::ResizeSession& size) { pass_on(turn, size.session, size); }
  void on(Turn& turn, const world::CloseSession& close);
  void on(Turn& turn, const world::MeasureTask& request);

  void on(Turn& turn, const world::SessionOutput& output) { turn.effects.of_tasks.emplace_back(output); }
  void on(Turn& turn, const world::SessionEnded& ended);
  void on(Turn& turn, const world::TaskMeasured& usage) { turn.effects.of_tasks.emplace_back(usage); }

 private:
  struct Open {
    std::string driver;  // empty for a forwarded connection
    std::string alloc_id;
  };

  void forget(world::SessionId session);
  void pass_on(Turn& turn, world::SessionId session, const drivers::SessionWord& word);

  Drivers& drivers_;
  const Allocations& allocs_;
  std::map<world::SessionId, Open> open_;
  std::map<std::string, Instant> one_offs_;  // when each running allocation of a one-off job is stopped
};

}  // namespace core::client
