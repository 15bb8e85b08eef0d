#include "core/client/task/task_sessions.hpp"

#include <algorithm>
#include <optional>
#include <utility>

#include <fmt/format.h>

#include "core/model/one_off.hpp"

namespace core::client {
namespace {

constexpr Duration first_session_timeout = 30s;

// A built-in driver that the plugin replaces must not be asked about such a task either.
std::optional<std::string> missing_plugin_of(const Allocations& allocs, const world::TaskKey& key) {
  const std::string driver = allocs.driver_of(key);
  if (driver.empty() || !allocs.find(key.alloc_id)->tasks().all().at(key.task).waits_to_recover()) return std::nullopt;
  return fmt::format("the plugin of driver \"{}\" is not running", driver);
}

}  // namespace

void TaskSessions::on(Turn& turn, const AllocChanged& changed) {
  const AllocRunner* const runner = allocs_.find(changed.alloc_id);
  if (runner == nullptr || runner->ended() || runner->is_told_to_stop())
    one_offs_.erase(changed.alloc_id);
  else if (runner->alloc().serves() && model::is_one_off(*runner->alloc().job))
    one_offs_.try_emplace(changed.alloc_id, turn.now.instant + first_session_timeout);
}

void TaskSessions::wake(Turn& turn) {
  std::erase_if(one_offs_, [&](const auto& entry) {
    if (entry.second > turn.now.instant) return false;
    if (AllocRunner* const runner = allocs_.find(entry.first)) runner->destroy(turn);
    return true;
  });
}

Instant TaskSessions::deadline() const {
  Instant next = Instant::never();
  for (const auto& [id, stop_at] : one_offs_) next = std::min(next, stop_at);
  return next;
}

void TaskSessions::forget(world::SessionId session) {
  const auto closed = open_.extract(session);
  const auto one_off = closed.empty() ? one_offs_.end() : one_offs_.find(closed.mapped().alloc_id);
  if (one_off != one_offs_.end() &&
      std::ranges::none_of(open_, [&](const auto& other) { return other.second.alloc_id == one_off->first; }))
    one_off->second = at_once;
}

void TaskSessions::on(Turn& turn, const world::OpenSession& session) {
  if (!session.address.empty()) {
    open_[session.session] = {};
    turn.out.emplace_back(session);
    return;
  }
  const std::string name = allocs_.driver_of(session.inside);
  if (auto error = missing_plugin_of(allocs_, session.inside))
    turn.effects.of_tasks.emplace_back(world::SessionEnded{session.session, 0, std::move(*error)});
  else if (drivers_.use(turn, name, [&](drivers::Driver& driver, drivers::Out& out) {
             driver.open_session(turn.now, session, out);
           }))
    open_[session.session] = {name, session.inside.alloc_id};
  else
    turn.effects.of_tasks.emplace_back(world::SessionEnded{session.session, 0, "the task is not running"});
  if (open_.contains(session.session) && model::is_one_off(*allocs_.find(session.inside.alloc_id)->alloc().job))
    one_offs_[session.inside.alloc_id] = Instant::never();
}

void TaskSessions::pass_on(Turn& turn, world::SessionId session, const drivers::SessionWord& word) {
  const auto found = open_.find(session);
  if (found == open_.end()) return;
  if (found->second.driver.empty())
    base::visit([&](const auto& what) { turn.out.emplace_back(what); }, word);
  else
    drivers_.use(turn, found->second.driver,
                 [&](drivers::Driver& driver, drivers::Out& out) { driver.tell_session(turn.now, word, out); });
}

void TaskSessions::on(Turn& turn, const world::CloseSession& close) {
  pass_on(turn, close.session, close);
  forget(close.session);
}

void TaskSessions::on(Turn& turn, const world::SessionEnded& ended) {
  forget(ended.session);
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
