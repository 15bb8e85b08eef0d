#include "io-real/host/cgroups/adjust.hpp"

#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <filesystem>
#include <optional>

#include "io-real/host/programs/program.hpp"
#include "io-real/host/supervisor/supervise.hpp"
#include "io-real/host/supervisor/supervisor_program.hpp"
#include "io-real/host/system/files.hpp"
#include "io-real/host/system/process.hpp"
#include "io-real/host/system/spawn.hpp"
#include "io-real/host/tasks/task_record.hpp"

namespace io_real::host {
namespace {

// Returns 0 or an errno.
int start_guardian(const LaunchPad& pad, const SupervisorSpec& spec) {
  const Fd memory = memory_file(encode_spec(spec));
  if (!memory) return errno;
  pid_t pid = 0;
  const int error = spawn_supervisor(pad.supervisor, {supervise_argument}, memory, Fd(), pid);
  return error != 0 ? error : wait_for_program(pid);
}

}  // namespace

std::string cgroup_parent_of(const LaunchPad& pad, const core::world::TaskKey& key, const TaskRecord& record) {
  const CgroupMounts& mounts = pad.cgroup_mounts;
  if (std::ranges::count(cgroup_candidates(mounts, pad.cgroup_parent, key), record.cgroup) != 0)
    return pad.cgroup_parent;
  const bool is_unified = !mounts.unified.empty() && record.cgroup.starts_with(mounts.unified + '/');
  return std::filesystem::path(record.cgroup)
      .parent_path()
      .lexically_relative(is_unified ? mounts.unified : mounts.freezer);
}

std::optional<std::string> cores_to_release_to(const CgroupMounts& mounts, const std::string& parent,
                                               const core::world::TaskKey& key) {
  const auto read_cores = [](const std::filesystem::path& file) -> std::optional<std::string> {
    const auto text = read_small_file(file);
    if (!text && may_pass(errno)) return std::nullopt;
    return text ? text->substr(0, text->find('\n')) : "";
  };
  const std::filesystem::path group = limit_groups(mounts, parent, key, {.cores = "0"}, false).back().folder;
  auto own = group.empty() ? "" : read_cores(group / "cpuset.cpus");
  if (!own || own->empty()) return own;
  return read_cores(group.parent_path() /
                    (mounts.controllers.contains("cpuset") ? "cpuset.cpus" : "cpuset.cpus.effective"));
}

core::world::TaskAdjusted adjust_task(const LaunchPad& pad, TaskScope& scope, const core::world::AdjustTask& wanted) {
  const auto path = record_path(pad.state_dir, wanted.key);
  const auto read = read_record(path);
  if (!read)
    return {wanted.key, {errno_text("The task's limits were not updated: read " + path.string(), read.error())}};
  if (!pad.use_cgroups || !*read || (*read)->end || (*read)->cgroup.empty() || (*read)->is_of_plugin())
    return {wanted.key, {}};
  const TaskRecord& record = **read;
  const TaskScope::Place place = scope.place();

  const std::string parent = cgroup_parent_of(pad, wanted.key, record);
  core::world::TaskLimits limits = wanted.limits;
  if (limits.cores.empty() && limits.shared_cores.empty()) {
    const auto all = cores_to_release_to(pad.cgroup_mounts, parent, wanted.key);
    if (!all) return {wanted.key, {errno_text("The task's limits were not updated: read cpuset.cpus", errno)}};
    limits.shared_cores = *all;
  }
  const std::vector<std::string> own = record.groups();
  auto warnings = apply_limit_groups(
      limit_groups(pad.cgroup_mounts, parent, wanted.key, limits, false), [&](const std::string& folder) {
        return std::ranges::count(own, folder) != 0 || join_cgroup_with_all(folder, record.cgroup);
      });
  // If the task exited in the meantime, we may have recreated its cgroups.
  if (const auto now = read_record(path); now && *now && (*now)->end) {
    remove_cgroups(own);
    return {wanted.key, {}};
  }

  if (wanted.stop && !place.supervisors.empty()) {
    SupervisorSpec spec;
    spec.record_path = path;
    spec.own_cgroup = place.supervisors;
    spec.stop = stop_spec(*wanted.stop);
    spec.guards = record.supervisor;
    if (const int error = start_guardian(pad, spec); error != 0)
      warnings.push_back(errno_text("The task will not receive its kill_signal at host shutdown", error));
  }
  return {wanted.key, std::move(warnings)};
}

void remove_gained_groups(const LaunchPad& pad, const core::world::TaskKey& key) {
  if (!pad.use_cgroups || pad.cgroup_mounts.controllers.empty()) return;
  for (const ControlGroup& group :
       limit_groups(pad.cgroup_mounts, pad.cgroup_parent, key, {.cpu_mhz = 1, .cores = "0"}, false))
    if (!group.shared && !group.folder.empty()) ::rmdir(group.folder.c_str());
}

}  // namespace io_real::host
