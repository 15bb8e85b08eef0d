#include "core/api/volumes/routes.hpp"

#include <set>
#include "core/api/volumes/steps.hpp"

namespace core::api::volumes {
namespace {

constexpr Route volume_routes[] = {
    {Method::get, "/v1/volumes", By::follower, needs::ByHandler{"csi-list-volume or host-volume-read"}, list_volumes,
     Waits::for_a_change},
    {Method::put, "/v1/volumes", By::leader, needs::ByHandler{"csi-write-volume"}, csi_register, Waits::for_a_plugin},
    {Method::get, "/v1/volumes/claims", By::follower, in_namespace("host-volume-read"), list_claims,
     Waits::for_a_change},
    {Method::del, "/v1/volumes/claim/:uuid", By::leader, in_namespace("host-volume-delete"), delete_claim},
    {Method::get, "/v1/volumes/external", By::leader, in_namespace("csi-list-volume"), list_external,
     Waits::for_a_plugin},
    {Method::get, "/v1/volumes/snapshot", By::leader, in_namespace("csi-list-volume"), list_snapshots,
     Waits::for_a_plugin},
    {Method::put, "/v1/volumes/snapshot", By::leader, in_namespace("csi-write-volume"), create_snapshots,
     Waits::for_a_plugin},
    {Method::del, "/v1/volumes/snapshot", By::leader, in_namespace("csi-write-volume"), delete_snapshot,
     Waits::for_a_plugin},
    {Method::put, "/v1/volume/host/create", By::leader, needs::ByHandler{"host-volume-create"}, host_create,
     Waits::for_a_plugin},
    {Method::put, "/v1/volume/host/register", By::leader, needs::ByHandler{"host-volume-register"}, host_register,
     Waits::for_a_plugin},
    {Method::get, "/v1/volume/host/:uuid", By::follower, in_namespace("host-volume-read"), host_read,
     Waits::for_a_change},
    {Method::del, "/v1/volume/host/:uuid", By::leader, in_namespace("host-volume-delete"), host_delete,
     Waits::for_a_plugin},
    {Method::put, "/v1/volume/csi/:id/create", By::leader, needs::ByHandler{"csi-write-volume"}, csi_create,
     Waits::for_a_plugin},
    {Method::del, "/v1/volume/csi/:id/delete", By::leader, in_namespace("csi-write-volume"), csi_delete,
     Waits::for_a_plugin},
    {Method::del, "/v1/volume/csi/:id/detach", By::leader, in_namespace("csi-mount-volume"), csi_detach,
     Waits::for_a_plugin},
    {Method::get, "/v1/volume/csi/:id", By::follower, in_namespace("csi-read-volume"), csi_read, Waits::for_a_change},
    {Method::put, "/v1/volume/csi/:id", By::leader, needs::ByHandler{"csi-write-volume"}, csi_register,
     Waits::for_a_plugin},
    {Method::del, "/v1/volume/csi/:id", By::leader, in_namespace("csi-write-volume"), csi_deregister},
    {Method::get, "/v1/plugins", By::follower, needs::ByHandler{"plugin:list"}, list_plugins, Waits::for_a_change},
    {Method::get, "/v1/plugin/csi/:id", By::follower, needs::ByHandler{"plugin:read"}, plugin_read,
     Waits::for_a_change},
};

std::string missing_to_mount(const Call& call, const model::Job& job, const model::VolumeRequest& volume,
                             bool propagates) {
  const auto on_host = call.identity.rights->on_host_volume(volume.source);
  const std::string where = " on host volume \"" + volume.source + '"';
  if (propagates && !on_host.may("mount-readwrite")) return "mount-readwrite" + where;
  if (volume.type == "csi") {
    if (!call.may("csi-mount-volume", job.namespace_)) return "csi-mount-volume";
    return may_read_plugins(call) ? "" : "plugin:read";
  }
  if (on_host.may("mount-readwrite") || (volume.read_only && on_host.may("mount-readonly"))) return "";
  return (volume.read_only ? "mount-readonly" : "mount-readwrite") + where;
}

}  // namespace

std::span<const Route> routes() { return volume_routes; }

bool may_use_volumes(const Call& call, const model::Job& job) { return missing_capability(call, job).empty(); }

std::string missing_capability(const Call& call, const model::Job& job) {
  for (const model::TaskGroup& group : job.task_groups) {
    std::set<std::string> propagating;
    for (const model::Task& task : group.tasks) {
      if (task.csi_plugin_config && !call.may("csi-register-plugin", job.namespace_)) return "csi-register-plugin";
      for (const model::VolumeMount& mount : task.volume_mounts)
        if (mount.propagation_mode == "bidirectional") propagating.insert(mount.volume);
    }
    for (const auto& [alias, volume] : group.volumes)
      if (std::string missing = missing_to_mount(call, job, volume, propagating.contains(alias)); !missing.empty())
        return missing;
  }
  return "";
}

}  // namespace core::api::volumes
