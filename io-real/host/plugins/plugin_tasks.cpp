#include "io-real/host/plugins/plugin_tasks.hpp"

#include <utility>

#include "io-real/host/plugins/task_setup.hpp"
#include "io-real/host/system/process.hpp"
#include "io-real/host/tasks/task_record.hpp"

namespace io_real::host {
namespace {

// Does nothing if a release or the removal of the allocation has deleted the record in the meantime.
PluginTaskSetup prepare_again(const LaunchPad& pad, TaskScope& scope, const core::world::PreparePluginTask& wanted) {
  const auto record = read_record(record_path(pad.state_dir, wanted.key));
  if (record && (!*record || !(*record)->is_of_plugin())) return {};
  return prepare_plugin_task(pad, scope, wanted);
}

}  // namespace

PluginTasks::PluginTasks(boost::asio::io_context& loop, const LaunchPad& pad, TaskScope& scope, Aside aside,
                         std::function<void(core::world::Event)> deliver)
    : loop_(loop), pad_(pad), scope_(scope), aside_(std::move(aside)), deliver_(std::move(deliver)) {}

void PluginTasks::carry_out(const core::world::PreparePluginTask& effect) {
  aside_(effect.key.alloc_id, [this, effect]() -> Then {
    return [this, effect, setup = prepare_plugin_task(pad_, scope_, effect)]() mutable {
      watch(effect, std::move(setup.supervisor), 0);
      deliver_(std::move(setup.answer));
    };
  });
}

void PluginTasks::carry_out(const core::world::ReleasePluginTask& effect) {
  if (const auto task = tasks_.find(effect.key); task != tasks_.end()) task->second.restarts = max_restarts;
  aside_(effect.key.alloc_id, [this, key = effect.key]() -> Then {
    release_plugin_task(pad_, key);
    return [this, key] { deliver_(core::world::PluginTaskReleased{key}); };
  });
}

bool PluginTasks::adjust(const core::world::AdjustTask& effect) {
  const auto task = tasks_.find(effect.key);
  if (task == tasks_.end()) return false;
  task->second.wanted.limits = effect.limits;
  aside_(effect.key.alloc_id, [this, wanted = task->second.wanted]() -> Then {
    auto answer = prepare_again(pad_, scope_, wanted).answer;
    if (!answer.error.empty()) answer.warnings.push_back("The task's limits were not updated: " + answer.error);
    return [this, key = wanted.key, warnings = answer.warnings] { deliver_(core::world::TaskAdjusted{key, warnings}); };
  });
  return true;
}

void PluginTasks::watch(const core::world::PreparePluginTask& wanted, Fd supervisor, int restarts) {
  if (!supervisor) return;
  if (auto earlier = tasks_.extract(wanted.key)) reap(earlier.mapped().supervisor.release());
  Task& task = tasks_.emplace(wanted.key, Task{wanted, Watched(loop_, std::move(supervisor)), restarts}).first->second;
  task.supervisor.when_readable([this, key = wanted.key] { on_supervisor_ended(key); });
}

void PluginTasks::on_supervisor_ended(const core::world::TaskKey& key) {
  Task task = std::move(tasks_.extract(key).mapped());
  reap(task.supervisor.release());
  if (task.restarts == max_restarts) return;
  aside_(key.alloc_id, [this, wanted = task.wanted, restarts = task.restarts + 1]() -> Then {
    return [this, wanted, restarts, setup = prepare_again(pad_, scope_, wanted)]() mutable {
      watch(wanted, std::move(setup.supervisor), restarts);
    };
  });
}

}  // namespace io_real::host
