#include "core/client/node/unrecorded_tasks.hpp"

#include <string>

namespace core::client {
namespace {

std::vector<world::FoundTask> unrecorded_among(Turn& turn, const world::TasksFound& found) {
  if (!found.error.empty())
    turn.log(world::LogLevel::error, "failed to search for tasks that are not recorded in the data directory",
             {{"error", found.error}});
  std::vector<world::FoundTask> tasks = found.tasks;
  std::erase_if(tasks, [](const world::FoundTask& task) { return task.recorded; });
  return tasks;
}

}  // namespace

void UnrecordedTasks::on(Turn& turn, const HostKnown& known) {
  if (!known.had_ids) return;
  startup_.hold();
  send<world::TasksFound>(turn, calls_, world::FindTasks{}, "the list of tasks that run on the host",
                          [this](Turn& next, const world::TasksFound& found) {
                            const auto tasks = unrecorded_among(next, found);
                            if (tasks.empty()) return startup_.release();
                            kill(next, tasks);
                          });
}

void UnrecordedTasks::kill(Turn& turn, const std::vector<world::FoundTask>& tasks) {
  const auto killed = [this, count = tasks.size()](Turn& next, const world::TasksFound& found) {
    const auto left = unrecorded_among(next, found);
    if (left.size() < count)
      next.log(
          world::LogLevel::warn,
          "killed running tasks that are not recorded in the data directory, which was restored from an older copy",
          {{"tasks", std::to_string(count - left.size())}});
    for (const world::FoundTask& task : left)
      next.log(world::LogLevel::error,
               "a task that is not recorded in the data directory did not exit after being killed",
               {{"alloc_id", task.key.alloc_id}, {"task", task.key.task}});
    startup_.release();
  };
  send<world::TasksFound>(turn, calls_, world::KillFoundTasks{{}, tasks},
                          "tasks that are not recorded in the data directory to exit", killed);
}

}  // namespace core::client
