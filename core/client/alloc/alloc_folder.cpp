#include "core/client/alloc/alloc_folder.hpp"

#include "core/client/task/task_event.hpp"

namespace core::client {

AllocFolder::AllocFolder(const Facilities& facilities, const Placement& placement, AllocTasks& tasks, bool exists)
    : facilities_(facilities), placement_(placement), tasks_(tasks) {
  if (exists) state_ = Present{};
}

bool AllocFolder::is_inherited() const {
  const model::TaskGroup* const group = placement_.group;
  return group != nullptr && group->ephemeral_disk && (group->ephemeral_disk->sticky || group->ephemeral_disk->migrate);
}

void AllocFolder::make(Turn& turn, const Predecessor& predecessor) {
  check(is_absent(), "an allocation's folder is made once");
  // On this node the host moves the predecessor's folders; from another they are copied afterwards.
  const bool moves = is_inherited() && predecessor.is_here;
  const bool copies = is_inherited() && !moves && placement_.group->ephemeral_disk->migrate;
  world::MakeAllocDir effect{.alloc_id = placement_.alloc.id, .tasks = {}, .data_from = moves ? predecessor.id : ""};
  for (const auto& [name, task] : tasks_.all()) {
    effect.tasks.push_back(name);
    if (const auto& wanted = task.spec().resources; wanted && wanted->secrets_mb > 0)
      effect.secrets[name].size_mb = wanted->secrets_mb;
    const drivers::Row* const driver = drivers::find_row(task.spec().driver);
    if (driver != nullptr && driver->abilities.files == drivers::Files::image) effect.secrets[name].for_any_user = true;
  }
  turn.out.emplace_back(std::move(effect));
  state_ = Making{{turn, facilities_.calls, "the host to make the folder of allocation " + placement_.alloc.id},
                  copies ? predecessor.id : ""};
}

void AllocFolder::made(Turn& turn, const std::string& error) {
  if (!std::holds_alternative<Making>(state_)) return;
  const std::string from = std::get<Making>(state_).migrate_from;
  if (!error.empty()) {
    state_ = Failed{};
    tasks_.fail_setup(turn, error);
  } else if (!from.empty() && !tasks_.have_ended()) {
    migrate(turn, from);
  } else {
    become_present(turn);
  }
}

// Without the data the tasks start all the same, as in Nomad: the node that had it may be gone for good.
void AllocFolder::migrate(Turn& turn, const std::string& from) {
  tasks_.note(turn, task_event::of_source("Migrating Data", "Waiting for the data of " + from));
  const auto ended = [this](Turn& next, const std::optional<std::string>& error) {
    check(is_migrating(), "a migration ends with its state");
    if (error) tasks_.note(next, task_event::of_source("Migrating Data", "The data has not come whole: " + *error));
    become_present(next);
    next.tell(AllocProgressed{placement_.alloc.id});
  };
  state_.emplace<DataMigration>(turn, facilities_, placement_, from, ended);
}

void AllocFolder::wake(Turn& turn) {
  if (auto* const migration = std::get_if<DataMigration>(&state_)) migration->wake(turn);
}

Instant AllocFolder::deadline() const {
  const auto* const migration = std::get_if<DataMigration>(&state_);
  return migration == nullptr ? Instant::never() : migration->deadline();
}

void AllocFolder::become_present(Turn& turn) {
  state_ = Present{};
  tasks_.note(turn, task_event::building_task_dir());
}

void AllocFolder::stop_migration() {
  if (is_migrating()) state_ = Failed{};
}

void AllocFolder::remove(Turn& turn) {
  check(is_present() && tasks_.have_ended(), "a folder is removed once, when its tasks have ended");
  state_ = Removed{};
  turn.out.emplace_back(world::RemoveAllocDir{placement_.alloc.id});
}

}  // namespace core::client
