#include "core/client/task/task_sessions.hpp"

#include <optional>
#include <utility>

#include <fmt/format.h>

namespace core::client {
namespace {

// A built-in driver that the plugin replaces must not be asked about such a task either.
std::optional<std::string> missing_plugin_of(const Allocations& allocs, const world::TaskKey& key) {
  const std::string driver = allocs.driver_of(key);
  if (driver.empty() || !allocs.find(key.alloc_id)->tasks().all().at(key.task).waits_to_recover()) return std::nullopt;
  return fmt::format("the plugin of driver \"{}\" is not running", driver);
}

}  // namespace

void TaskSessions::on(Turn& turn, const world::OpenSession& session) {
  const std::string name = allocs_.driver_of(session.inside);
  if (auto error = missing_plugin_of(allocs_, session.inside))
    turn.effects.of_tasks.emplace_back(world::SessionEnded{session.session, 0, std::move(*error)});
  else if (drivers_.use(turn, name, [&](drivers::Driver& driver, drivers::Out& out) {
             driver.open_session(turn.now, session, out);
           }))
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
  if (auto error = missing_plugin_of(allocs_, request.key))
    turn.effects.of_tasks.emplace_back(world::TaskMeasured{.token = request.token, .error = std::move(*error)});
  else if (!drivers_.use(turn, allocs_.driver_of(request.key),
                         [&](drivers::Driver& driver, drivers::Out& out) { driver.measure(turn.now, request, out); }))
    turn.effects.of_tasks.emplace_back(world::TaskMeasured{.token = request.token, .error = "the task is not running"});
}

}  // namespace core::client
