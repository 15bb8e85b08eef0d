// Forwards exec sessions and resource usage requests to the task's driver. Results go to the agent in
// Effects::of_tasks.
#pragma once

#include <map>
#include <string>

#include "core/client/alloc/allocations.hpp"
#include "core/client/node/drivers.hpp"

namespace core::client {

class TaskSessions {
 public:
  TaskSessions(Drivers& drivers, const Allocations& allocs) : drivers_(drivers), allocs_(allocs) {}

  using Hooks = parts::Hooks<world::OpenSession, world::SendToSession, world::ResizeSession, world::CloseSession,
                             world::MeasureTask, world::SessionOutput, world::SessionEnded, world::TaskMeasured>;
  void on(Turn& turn, const world::OpenSession& session);
  void on(Turn& turn, const world::SendToSession& input) { pass_on(turn, input.session, input); }
  void on(Turn& turn, const world::ResizeSession& size) { pass_on(turn, size.session, size); }
  void on(Turn& turn, const world::CloseSession& close);
  void on(Turn& turn, const world::MeasureTask& request);

  void on(Turn& turn, const world::SessionOutput& output) { turn.effects.of_tasks.emplace_back(output); }
  void on(Turn& turn, const world::SessionEnded& ended);
  void on(Turn& turn, const world::TaskMeasured& usage) { turn.effects.of_tasks.emplace_back(usage); }

 private:
  void pass_on(Turn& turn, world::SessionId session, const drivers::SessionWord& word);

  Drivers& drivers_;
  const Allocations& allocs_;
  std::map<world::SessionId, std::string> open_;  // driver name by session
};

}  // namespace core::client
