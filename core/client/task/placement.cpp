#include "core/client/task/placement.hpp"

#include "core/client/node/drivers.hpp"
#include "core/client/node/local_node.hpp"
#include "core/client/task/interpolation.hpp"

namespace core::client {
namespace {

bool goes_to_task_user(const world::WriteTaskFile& file) {
  constexpr std::uint32_t for_others = 077;
  return (file.mode & for_others) == 0 && !file.uid && !file.gid;
}

std::string user_with(const drivers::Row* row, const model::Task& task) {
  return task.user.empty() && row != nullptr ? std::string(row->abilities.default_user) : task.user;
}

}  // namespace

TaskPlace place_of(const Facilities& facilities, const Placement& placement, const model::Task& task) {
  const drivers::Row* const row = facilities.drivers.rows().find(task.driver);
  return {.alloc = placement.alloc,
          .group = *placement.group,
          .task = task,
          .node = facilities.node.get(),
          .region = facilities.config.region,
          .alloc_dir = facilities.config.alloc_dir,
          .files = row == nullptr ? drivers::Files::host : row->abilities.files,
          .host_env = &facilities.host_env,
          .cgroup_parent = facilities.config.cgroup_parent,
          .rows = &facilities.drivers.rows(),
          .mounts_dir = facilities.config.external.alloc_mounts_dir};
}

std::string user_of(const model::Task& task) { return user_with(drivers::find_row(task.driver), task); }

std::string user_of(const TaskPlace& place) {
  return place.dynamic_user ? drivers::dynamic_user_name(*place.dynamic_user)
                            : user_with(place.driver_of(place.task), place.task);
}

void set_owner(world::WriteTaskFile& file, const model::Task& task) {
  if (goes_to_task_user(file)) file.owner = user_of(task);
}

void set_owner(world::WriteTaskFile& file, const TaskPlace& place) {
  if (!goes_to_task_user(file)) return;
  if (place.dynamic_user)
    file.uid = file.gid = *place.dynamic_user;
  else
    file.owner = user_of(place);
}

std::map<std::string, std::string> selinux_labels_of(const model::Task& task, const TaskEnv& env) {
  std::map<std::string, std::string> out;
  for (const model::VolumeMount& mount : task.volume_mounts)
    if (!mount.selinux_label.empty()) out[interpolated(env, mount).destination] = mount.selinux_label;
  return out;
}

std::string task_label(const world::TaskKey& key) { return "task \"" + key.task + "\" of allocation " + key.alloc_id; }

}  // namespace core::client
