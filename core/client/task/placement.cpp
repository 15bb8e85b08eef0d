#include "core/client/task/placement.hpp"

#include "core/client/node/local_node.hpp"
#include "core/client/task/interpolation.hpp"

namespace core::client {

TaskPlace place_of(const Facilities& facilities, const Placement& placement, const model::Task& task) {
  const drivers::Row* const row = drivers::find_row(task.driver);
  return {.alloc = placement.alloc,
          .group = *placement.group,
          .task = task,
          .node = facilities.node.get(),
          .region = facilities.config.region,
          .alloc_dir = facilities.config.alloc_dir,
          .files = row == nullptr ? drivers::Files::host : row->abilities.files,
          .host_env = &facilities.host_env,
          .cgroup_parent = facilities.config.cgroup_parent};
}

std::string user_of(const model::Task& task) {
  const drivers::Row* const row = drivers::find_row(task.driver);
  return task.user.empty() && row != nullptr ? std::string(row->abilities.default_user) : task.user;
}

void set_owner(world::WriteTaskFile& file, const model::Task& task) {
  constexpr std::uint32_t for_others = 077;
  if ((file.mode & for_others) == 0 && !file.uid && !file.gid) file.owner = user_of(task);
}

std::map<std::string, std::string> selinux_labels_of(const model::Task& task, const TaskEnv& env) {
  std::map<std::string, std::string> out;
  for (const model::VolumeMount& mount : task.volume_mounts)
    if (!mount.selinux_label.empty()) out[interpolated(env, mount).destination] = mount.selinux_label;
  return out;
}

std::string task_label(const world::TaskKey& key) { return "task \"" + key.task + "\" of allocation " + key.alloc_id; }

}  // namespace core::client
