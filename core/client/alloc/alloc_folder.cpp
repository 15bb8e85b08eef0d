#include "core/client/alloc/alloc_folder.hpp"

#include "core/client/alloc/folder_access.hpp"
#include "core/client/node/drivers.hpp"
#include "core/client/task/task_event.hpp"

namespace core::client {
namespace {

constexpr Duration restore_retry = 5s;

}  // namespace

AllocFolder::AllocFolder(Turn& turn, const Facilities& facilities, const Placement& placement, AllocTasks& tasks,
                         const StoredTasks* stored)
    : facilities_(facilities), placement_(placement), tasks_(tasks), boot_id_(facilities.boot_id) {
  if (placement.group == nullptr || stored == nullptr || !stored->dir_made) return;
  state_ = Present{};
  boot_id_ = stored->boot_id;
  if (tasks.have_ended()) return;
  using Mode = world::MakeAllocDir::Mode;
  restoring_.emplace(Restoring{is_of_earlier_boot(*stored, facilities.boot_id) ? Mode::reboot : Mode::restore});
  restore(turn);
}

world::MakeAllocDir AllocFolder::order() const {
  world::MakeAllocDir effect{.alloc_id = placement_.alloc.id, .tasks = {}, .data_from = ""};
  for (const auto& [name, task] : tasks_.all()) {
    effect.tasks.push_back(name);
    if (const auto& wanted = task.spec().resources; wanted && wanted->secrets_mb > 0)
      effect.secrets[name].size_mb = wanted->secrets_mb;
    if (task.abilities().hides_user()) effect.secrets[name].for_any_user = true;
    if (task.abilities().files != drivers::Files::image) continue;
    // Link the shared directory into the task directory, so that the path "alloc/x" refers to /alloc/x in the
    // container, whether the job uses it as a destination or as a mount source.
    effect.linked_tasks.push_back(name);
  }
  effect.access = folder_access(*placement_.group, facilities_.config.options, facilities_.drivers.rows());
  return effect;
}

void AllocFolder::restore(Turn& turn) {
  world::MakeAllocDir effect = order();
  effect.mode = restoring_->mode;
  turn.out.emplace_back(std::move(effect));
  restoring_->retry_at = Instant::never();
  restoring_->answer.emplace(turn, facilities_.calls,
                             "the host to restore the directory of allocation " + placement_.alloc.id);
}

void AllocFolder::restored(Turn& turn, const world::AllocDirMade& answer) {
  if (answer.was_missing)
    for (auto& [name, task] : tasks_.all()) task.forget_files();
  if (answer.error.empty()) {
    restoring_.reset();
    boot_id_ = facilities_.boot_id;
    return;
  }
  restoring_->answer.reset();
  restoring_->retry_at = turn.now.instant + restore_retry;
  if (!std::exchange(restoring_->has_failed, true))
    tasks_.note(turn,
                task_event::of_source("Task Setup", "Failed to restore the task directory, retrying: " + answer.error));
}

bool AllocFolder::is_inherited() const {
  const model::TaskGroup* const group = placement_.group;
  return group != nullptr && group->ephemeral_disk && (group->ephemeral_disk->sticky || group->ephemeral_disk->migrate);
}

void AllocFolder::make(Turn& turn, const Predecessor& predecessor) {
  check(is_absent(), "an allocation directory is created only once");
  // If the previous allocation is on this node, the host moves its data while creating the directory. If it is on
  // another node, the data is copied after the directory is created.
  const bool moves = is_inherited() && predecessor.is_here;
  const bool copies = is_inherited() && !moves && placement_.group->ephemeral_disk->migrate;
  world::MakeAllocDir effect = order();
  if (moves) effect.data_from = predecessor.id;
  turn.out.emplace_back(std::move(effect));
  state_ = Making{{turn, facilities_.calls, "the host to create the directory of allocation " + placement_.alloc.id},
                  copies ? predecessor.id : ""};
  warn_about_data(turn, predecessor);
}

void AllocFolder::warn_about_data(Turn& turn, const Predecessor& predecessor) {
  std::vector<std::string> warnings = placement_.alloc.data_warnings;
  if (is_inherited() && !predecessor.id.empty()) {
    const std::string start = "Sticky ephemeral disk starts empty: the data of allocation " + predecessor.id;
    if (predecessor.is_removed) warnings.push_back(start + " was garbage collected");
    if (!predecessor.is_here && !placement_.group->ephemeral_disk->migrate)
      warnings.push_back(start + " is not on this node");
  }
  for (const std::string& warning : warnings) {
    turn.log(world::LogLevel::warn, "allocation does not start with its own data",
             {{"alloc_id", placement_.alloc.id}, {"reason", warning}});
    tasks_.note(turn, task_event::of_source("Data Warning", warning));
  }
}

void AllocFolder::made(Turn& turn, const world::AllocDirMade& answer) {
  if (restoring_) return restored(turn, answer);
  if (!base::holds_alternative<Making>(state_)) return;
  const std::string from = base::get<Making>(state_).migrate_from;
  if (!answer.error.empty()) {
    state_ = Failed{};
    tasks_.fail_setup(turn, answer.error);
  } else if (!from.empty() && !tasks_.have_ended()) {
    migrate(turn, from);
  } else {
    become_present(turn);
  }
}

// As in Nomad, tasks start even if the migration fails, because the previous node may never return.
void AllocFolder::migrate(Turn& turn, const std::string& from) {
  tasks_.note(turn, task_event::of_source("Migrating Data", "Waiting for data from previous allocation " + from));
  const auto ended = [this](Turn& next, const std::optional<std::string>& error) {
    check(is_migrating(), "a migration completes only in the migrating state");
    if (error) tasks_.note(next, task_event::of_source("Migrating Data", "Failed to migrate data: " + *error));
    become_present(next);
    next.tell(AllocProgressed{placement_.alloc.id});
  };
  state_.emplace<DataMigration>(turn, facilities_, placement_, from, ended);
}

void AllocFolder::wake(Turn& turn) {
  if (restoring_ && restoring_->retry_at <= turn.now.instant) restore(turn);
  if (auto* const migration = base::get_if<DataMigration>(&state_)) migration->wake(turn);
}

Instant AllocFolder::deadline() const {
  if (restoring_) return restoring_->retry_at;
  const auto* const migration = base::get_if<DataMigration>(&state_);
  return migration == nullptr ? Instant::never() : migration->deadline();
}

void AllocFolder::become_present(Turn& turn) {
  state_ = Present{};
  tasks_.note(turn, task_event::building_task_dir());
}

void AllocFolder::stop() {
  restoring_.reset();
  if (is_migrating()) state_ = Failed{};
}

void AllocFolder::remove(Turn& turn) {
  check(is_present() && tasks_.have_ended(),
        "an allocation directory is removed only once, after its tasks have ended");
  state_ = Removed{};
  turn.out.emplace_back(world::RemoveAllocDir{placement_.alloc.id});
}

}  // namespace core::client
