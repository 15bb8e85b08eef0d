// What operators want of running tasks: to talk to a command inside, to know what a task uses. Its driver does it.
#include <algorithm>
#include <variant>

#include "core/client/impl.hpp"

namespace core::client {

drivers::Driver* Client::Impl::driver_of(const world::TaskKey& key) const {
  const auto runner = allocs_.find(key.alloc_id);
  if (runner == allocs_.end() || runner->second->alloc().job == nullptr) return nullptr;
  const model::Allocation& alloc = runner->second->alloc();
  for (const model::TaskGroup& group : alloc.job->task_groups) {
    if (group.name != alloc.task_group) continue;
    const auto task = std::ranges::find(group.tasks, key.task, &model::Task::name);
    if (task != group.tasks.end()) return drivers_.find(task->driver);
  }
  return nullptr;
}

void Client::Impl::on(Now now, const world::OpenSession& event, Effects& effects) {
  drivers::Driver* const driver = driver_of(event.inside);
  if (driver == nullptr) {
    effects.of_tasks.emplace_back(world::SessionEnded{event.session, 0, "the task does not run"});
    return;
  }
  sessions_[event.session] = driver;
  drivers::Out out = drivers_.out(effects.world);
  driver->open_session(now, event, out);
}

void Client::Impl::tell_session(Now now, const drivers::SessionWord& word, Effects& effects) {
  const auto found = sessions_.find(std::visit([](const auto& what) { return what.session; }, word));
  if (found == sessions_.end()) return;
  drivers::Out out = drivers_.out(effects.world);
  found->second->tell_session(now, word, out);
}

void Client::Impl::on(Now now, const world::CloseSession& event, Effects& effects) {
  tell_session(now, event, effects);
  sessions_.erase(event.session);
}

void Client::Impl::on(Now, const world::SessionEnded& event, Effects& effects) {
  sessions_.erase(event.session);
  effects.of_tasks.emplace_back(event);
}

void Client::Impl::on(Now now, const world::MeasureTask& event, Effects& effects) {
  drivers::Out out = drivers_.out(effects.world);
  if (drivers::Driver* const driver = driver_of(event.key))
    driver->measure(now, event, out);
  else
    effects.of_tasks.emplace_back(world::TaskMeasured{.token = event.token, .error = "the task does not run"});
}

}  // namespace core::client
