#include "core/client/task/task_sessions.hpp"

namespace core::client {

void TaskSessions::on(Turn& turn, const world::OpenSession& session) {
  const std::string name = allocs_.driver_of(session.inside);
  if (drivers_.use(turn, name,
                   [&](drivers::Driver& driver, drivers::Out& out) { driver.open_session(turn.now, session, out); }))
    open_[session.session] = name;
  else
    turn.effects.of_tasks.emplace_back(world::SessionEnded{session.session, 0, "the task is not running"});
}

void TaskSessions::pass_on(Turn& turn, world::SessionId session, const drivers::SessionWord& word) {
  if (const auto found = open_.find(session); found != open_.end())
    drivers_.use(turn, found->second,
                 [&](drivers::Driver& driver, drivers::Out& out) { driver.tell_session(turn.now, word, out); });
}

void TaskSessions::on(Turn& turn, const world::CloseSession& close) {
  pass_on(turn, close.session, close);
  open_.erase(close.session);
}

void TaskSessions::on(Turn& turn, const world::SessionEnded& ended) {
  open_.erase(ended.session);
  turn.effects.of_tasks.emplace_back(ended);
}

void TaskSessions::on(Turn& turn, const world::MeasureTask& request) {
  if (!drivers_.use(turn, allocs_.driver_of(request.key),
                    [&](drivers::Driver& driver, drivers::Out& out) { driver.measure(turn.now, request, out); }))
    turn.effects.of_tasks.emplace_back(world::TaskMeasured{.token = request.token, .error = "the task is not running"});
}

}  // namespace core::client
