#include "io-real/host/plugins/task_setup.hpp"

#include <poll.h>
#include <unistd.h>

#include <cerrno>
#include <charconv>
#include <cstdint>
#include <expected>
#include <filesystem>
#include <optional>
#include <string>
#include <string_view>
#include <system_error>
#include <utility>
#include <vector>

#include "io-real/host/alloc/alloc_access.hpp"
#include "io-real/host/cgroups/adjust.hpp"
#include "io-real/host/cgroups/limits.hpp"
#include "io-real/host/plugins/task_mounts.hpp"
#include "io-real/host/supervisor/supervise_plugin_task.hpp"
#include "io-real/host/system/files.hpp"
#include "io-real/host/system/process.hpp"
#include "io-real/host/system/users.hpp"
#include "io-real/host/tasks/recover.hpp"
#include "io-real/host/tasks/task_record.hpp"

namespace io_real::host {
namespace {

// "nomad-80000" is a dynamic user, whose UID and GID are that number.
std::expected<TaskUser, NoUser> find_plugin_user(const std::string& name) {
  constexpr std::string_view prefix = "nomad-";
  std::uint32_t id = 0;
  const char* const end = name.data() + name.size();
  if (name.starts_with(prefix) && std::from_chars(name.data() + prefix.size(), end, id).ptr == end && id != 0)
    return TaskUser{id, id, {}};
  auto user = find_user(name);
  if (!user) return std::unexpected(user.error());
  return user->ids;
}

class TaskPreparation {
 public:
  using Result = std::expected<void, LaunchError>;

  TaskPreparation(const LaunchPad& pad, TaskScope::Place place, const core::world::PreparePluginTask& wanted)
      : pad_(pad),
        place_(std::move(place)),
        wanted_(wanted),
        task_dir_(pad.alloc_dir / wanted.key.alloc_id / wanted.key.task),
        record_path_(record_path(pad.state_dir, wanted.key)) {}

  PluginTaskSetup run() && {
    setup_.answer.key = wanted_.key;
    if (const Result done = prepare(); !done) {
      if (is_new_) {
        release_plugin_task(pad_, wanted_.key);
        remove_cgroups(spec_.cgroups);
      }
      return {{.key = wanted_.key, .error = done.error().text, .recoverable = done.error().recoverable}};
    }
    setup_.answer.stdout_path = fifo_path("stdout");
    setup_.answer.stderr_path = fifo_path("stderr");
    if (!spec_.cgroups.empty()) setup_.answer.cgroup_path = spec_.cgroups.back();
    return std::move(setup_);
  }

 private:
  static constexpr int report_timeout_ms = 60'000;

  static std::unexpected<LaunchError> failed(const char* what, const std::filesystem::path& path, int error = errno) {
    return std::unexpected(LaunchError{errno_text(what + (' ' + path.string()), error), may_pass(error)});
  }
  std::filesystem::path log_folder() const { return task_dir_.parent_path() / "alloc" / "logs"; }
  std::string fifo_path(const char* stream) const {
    return wanted_.collects_logs ? log_folder() / log_fifo_name(wanted_.key.task, stream) : "/dev/null";
  }

  Result prepare() {
    if (Result found = find_earlier(); !found) return found;
    if (Result made = make_cgroups(); !made) return made;
    if (setup_.supervisor) return {};
    if (Result made = is_new_ ? prepare_files() : Result(); !made) return made;
    return start_supervisor();
  }

  Result find_earlier() {
    auto read = read_record(record_path_);
    if (!read) return failed("read", record_path_, read.error());
    if (*read && (*read)->is_of_plugin() && (*read)->boot_id == boot_id()) {
      earlier_ = std::move(**read);
      setup_.supervisor = open_process(static_cast<pid_t>(earlier_->supervisor.pid), earlier_->supervisor.start_ticks);
      return setup_.supervisor || !may_pass(errno) ? Result() : failed("find the supervisor of", task_dir_);
    }
    is_new_ = true;
    if (!end_leftover(record_path_)) return failed("kill the earlier processes of", task_dir_);
    if (!unmount_task(record_path_.parent_path())) return failed("unmount", task_dir_);
    return make_own_folders(record_path_.parent_path()) ? Result() : failed("mkdir", record_path_.parent_path());
  }

  Result make_cgroups() {
    if (!pad_.use_cgroups || (earlier_ && earlier_->cgroup.empty())) return {};
    std::string parent = place_.parent;
    core::world::TaskLimits limits = wanted_.limits;
    if (earlier_ && pad_.cgroup_mounts.controllers.empty()) {
      parent = cgroup_parent_of(pad_, wanted_.key, *earlier_);
      if (limits.shared_cores.empty())
        limits.shared_cores = cores_to_release_to(pad_.cgroup_mounts, parent, wanted_.key).value_or("");
    }
    const auto groups = plugin_task_groups(pad_.cgroup_mounts, parent, wanted_.key, limits);
    for (const ControlGroup& group : groups) {
      if (group.shared) continue;
      std::error_code error;
      std::filesystem::create_directories(group.folder, error);
      if (may_pass(error.value())) return failed("mkdir", group.folder, error.value());
      if (!error) spec_.cgroups.push_back(group.folder);
    }
    if (spec_.cgroups.empty()) return {};
    setup_.answer.warnings = apply_limit_groups(groups, [](const std::string&) { return true; });
    if (is_new_ && !place_.warning.empty()) setup_.answer.warnings.push_back(place_.warning);
    return {};
  }

  Result prepare_files() {
    const bool unveils = !wanted_.mounts_dir.empty();
    if (Result admitted = admit(unveils); !admitted) return admitted;
    if (!unveils && wanted_.root.empty()) return {};
    const std::filesystem::path point =
        unveils ? std::filesystem::path(wanted_.mounts_dir) / (wanted_.key.alloc_id + '-' + wanted_.key.task)
                : task_dir_;
    if (!note_task_mount(record_path_.parent_path(), point)) return failed("record the mount at", point);
    if (unveils) return unveil_task(task_dir_, point, spec_.user.value_or(TaskUser{}));
    spec_.isolation = isolation_paths(task_dir_, wanted_.root);
    return {};
  }

  // Only an unveiled task must have a user of the host. In other cases the plugin decides what the name means.
  Result admit(bool is_user_required) {
    if (wanted_.user.empty()) return {};
    const auto user = find_plugin_user(wanted_.user);
    if (!user && (is_user_required || may_pass(user.error().error)))
      return std::unexpected(LaunchError{user.error().text, may_pass(user.error().error)});
    if (!user || ::geteuid() != 0) return {};
    spec_.user = *user;
    if (!hand_over_secrets(task_dir_, wanted_.user, *user)) return failed("chown", task_dir_ / "secrets");
    const bool uses_host_paths = wanted_.mounts_dir.empty() && wanted_.root.empty();
    if (uses_host_paths && !admit_user(pad_.alloc_dir, wanted_.key.alloc_id, static_cast<uid_t>(user->uid)))
      return failed("chmod", task_dir_.parent_path());
    return {};
  }

  Result start_supervisor() {
    spec_.is_for_plugin = true;
    spec_.record_path = record_path_;
    spec_.boot_id = boot_id();
    spec_.own_cgroup = place_.supervisors;
    spec_.stop = stop_spec(wanted_.stop);
    spec_.logs_disabled = !wanted_.collects_logs;
    spec_.log_folder = log_folder();
    spec_.log_name = wanted_.key.task;
    spec_.log_max_files = wanted_.log_max_files;
    spec_.log_max_file_bytes = wanted_.log_max_file_bytes;
    auto launched = launch_supervisor(pad_, wanted_.key, spec_);
    if (!launched) return std::unexpected(std::move(launched.error()));
    const auto report = read_report(launched->report, report_timeout_ms);
    if (!report || !report->failed.empty()) {
      kill_process(launched->process);
      wait_for_end(launched->process, report_timeout_ms);
      reap(launched->process);
      return std::unexpected(report ? explain(*report) : LaunchError{"the task's supervisor did not start", true});
    }
    setup_.answer.warnings.insert(setup_.answer.warnings.end(), report->warnings.begin(), report->warnings.end());
    setup_.supervisor = std::move(launched->process);
    return {};
  }

  static std::optional<StartReport> read_report(const Fd& pipe, int timeout_ms) {
    pollfd readable{.fd = pipe.get(), .events = POLLIN, .revents = 0};
    return ::poll(&readable, 1, timeout_ms) == 1 ? read_start_report(pipe.get()) : std::nullopt;
  }

  const LaunchPad& pad_;
  TaskScope::Place place_;
  const core::world::PreparePluginTask& wanted_;
  std::filesystem::path task_dir_;
  std::filesystem::path record_path_;
  std::optional<TaskRecord> earlier_;  // the record of a preparation in this boot
  bool is_new_ = false;                // no task can be using what exists
  SupervisorSpec spec_;
  PluginTaskSetup setup_;
};

bool is_plain_key(const core::world::TaskKey& key) { return is_plain_name(key.alloc_id) && is_plain_name(key.task); }

}  // namespace

PluginTaskSetup prepare_plugin_task(const LaunchPad& pad, TaskScope& scope,
                                    const core::world::PreparePluginTask& wanted) {
  if (!is_plain_key(wanted.key))
    return {{.key = wanted.key, .error = "the allocation ID or task name is not a valid directory name"}};
  return TaskPreparation(pad, scope.place(), wanted).run();
}

void release_plugin_task(const LaunchPad& pad, const core::world::TaskKey& key) {
  if (!is_plain_key(key)) return;
  const std::filesystem::path record = record_path(pad.state_dir, key);
  if (end_leftover(record)) unmount_task(record.parent_path());
}

}  // namespace io_real::host
