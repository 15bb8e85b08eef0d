#include "io-sim/plugins/cgroups.hpp"

namespace io_sim::plugins {

namespace world = core::world;

std::string Cgroups::path_of(const world::TaskKey& key) {
  return "/sys/fs/cgroup/nomad.slice/share.slice/" + key.alloc_id + '.' + key.task + ".scope";
}

void Cgroups::on(const world::PreparePluginTask& prepare) {
  const world::TaskKey& key = prepare.key;
  if (link_.is_disk_full() && !prepared_.contains(key))
    return link_.tell(
        world::PluginTaskPrepared{.key = key, .error = "mkfifo: No space left on device", .recoverable = true},
        link_.program_time());
  prepared_[key] = prepare;
  if (tasks_.running(key) != nullptr)
    tasks_.all().at(key).cores = prepare.limits.cores.empty() ? prepare.limits.shared_cores : prepare.limits.cores;
  const auto fifo = [&](const char* output) {
    return prepare.collects_logs ? "/var/lib/nomad/alloc/" + key.alloc_id + "/alloc/logs/." + key.task + output
                                 : "/dev/null";
  };
  link_.tell(world::PluginTaskPrepared{key, fifo(".stdout.fifo"), fifo(".stderr.fifo"), path_of(key)},
             link_.program_time());
}

void Cgroups::release(const world::TaskKey& key) {
  prepared_.erase(key);
  if (const HostTask* const task = tasks_.running(key); task != nullptr && task->is_external) tasks_.kill_cgroup(key);
}

void Cgroups::on(const world::ReleasePluginTask& wanted) {
  release(wanted.key);
  link_.tell(world::PluginTaskReleased{wanted.key}, link_.program_time());
}

void Cgroups::on(const world::RemoveAllocDir& remove) {
  for (auto next = prepared_.lower_bound({remove.alloc_id, ""});
       next != prepared_.end() && next->first.alloc_id == remove.alloc_id;)
    release(world::TaskKey(next++->first));
}

}  // namespace io_sim::plugins
