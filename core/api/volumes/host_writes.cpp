// Routes that create, register and delete dynamic host volumes. Each operation has three steps. First the volume is
// stored as `changing`, which reserves its name and prevents placements on it. Then its node performs the operation.
// Finally the result is stored, or the change is rolled back.
#include <fmt/format.h>
#include <algorithm>
#include <array>
#include "core/api/allocs/purged.hpp"
#include "core/api/volumes/routes.hpp"
#include "core/api/volumes/shapes.hpp"
#include "core/api/volumes/steps.hpp"
#include "core/jobspec/validate.hpp"
#include "core/model/volume_use.hpp"
#include "core/scheduler/constraint.hpp"
#include "core/state/watch.hpp"

namespace core::api::volumes {
namespace {

using model::DynamicHostVolume;
using wire::rpc::VolumeOperation;
using Stored = state::Ref<DynamicHostVolume>;

/// How long a deletion waits for the tasks of purged jobs to exit. This is longer than a client's default
/// `max_kill_timeout`.
constexpr Duration purge_timeout = 45s;

std::string why_invalid(const DynamicHostVolume& volume) {
  static constexpr auto access_modes = std::to_array<std::string_view>(
      {"single-node-reader-only", "single-node-writer", "single-node-single-writer", "single-node-multi-writer"});
  if (!volume.id.empty() && !is_uuid(volume.id)) return fmt::format("invalid ID \"{}\"", volume.id);
  if (volume.name.empty()) return "missing name";
  if ((volume.name + volume.plugin_id + volume.host_path).contains('\0'))
    return "name, plugin ID and host path must not contain a NUL byte";
  if (volume.requested_capacity_min_bytes < 0 || volume.capacity_bytes < 0) return "capacity must not be negative";
  if (volume.requested_capacity_max_bytes < volume.requested_capacity_min_bytes)
    return fmt::format("capacity_max ({}) must be larger than capacity_min ({})", volume.requested_capacity_max_bytes,
                       volume.requested_capacity_min_bytes);
  for (const model::VolumeCapability& one : volume.requested_capabilities) {
    if (one.attachment_mode != "file-system" && one.attachment_mode != "block-device")
      return fmt::format("invalid attachment mode: \"{}\"", one.attachment_mode);
    if (std::ranges::count(access_modes, one.access_mode) == 0)
      return fmt::format("invalid access mode: \"{}\"", one.access_mode);
  }
  for (const model::Constraint& constraint : volume.constraints)
    if (scheduler::looks_at_allocations(constraint))
      return fmt::format("invalid constraint {}: host volumes of the same name are always on distinct hosts",
                         constraint.operand);
  const auto errors = jobspec::validate_constraints(volume.constraints);
  return errors.empty() ? "" : "invalid constraint: " + errors.front();
}

/// Copies the immutable fields from the stored volume. Returns an error if the update is invalid.
std::string inherit(DynamicHostVolume& volume, const DynamicHostVolume& before) {
  if (!volume.node_id.empty() && volume.node_id != before.node_id) return "node ID cannot be updated";
  if (!volume.node_pool.empty() && volume.node_pool != before.node_pool) return "node pool cannot be updated";
  if (volume.name != before.name) return "name cannot be updated";
  if (volume.requested_capacity_max_bytes > 0 && volume.requested_capacity_max_bytes < before.capacity_bytes)
    return fmt::format("capacity_max ({}) cannot be less than existing provisioned capacity ({})",
                       volume.requested_capacity_max_bytes, before.capacity_bytes);
  if (volume.plugin_id.empty()) volume.plugin_id = before.plugin_id;
  if (volume.requested_capabilities.empty()) volume.requested_capabilities = before.requested_capabilities;
  volume.node_id = before.node_id;
  volume.constraints = before.constraints;
  return {};
}

std::string validate_location(const state::State& state, const DynamicHostVolume& volume) {
  const auto node = state.node(volume.node_id);
  if (!volume.node_id.empty() && node == nullptr) return fmt::format("node \"{}\" does not exist", volume.node_id);
  if (volume.node_pool.empty() || volume.node_pool == model::pool_of_all) return {};
  if (state.node_pool(volume.node_pool) == nullptr)
    return fmt::format("node pool \"{}\" does not exist", volume.node_pool);
  if (node != nullptr && node->node_pool != volume.node_pool)
    return fmt::format("node ID \"{}\" is not in pool \"{}\"", node->id, volume.node_pool);
  return {};
}

/// Chooses a node unless the volume specifies one. Returns an error if no node is feasible.
std::string place(const state::State& state, DynamicHostVolume& volume) {
  std::vector<scheduler::CompiledConstraint> constraints;
  constraints.emplace_back("${attr.plugins.host_volume." + volume.plugin_id + ".version}", "is_set", "");
  for (const model::Constraint& one : volume.constraints)
    constraints.emplace_back(one.l_target, one.operand, one.r_target);
  const auto is_feasible = [&](const model::Node& node) {
    return std::ranges::all_of(constraints, [&](const auto& one) { return one.met_by(node); });
  };
  if (!volume.node_id.empty())
    return is_feasible(*state.node(volume.node_id)) ? ""
                                                    : fmt::format("node {} is not feasible for volume", volume.node_id);

  int with_volume = 0;
  int infeasible = 0;
  state.nodes("", [&](const state::Ref<model::Node>& node) {
    if (!volume.node_pool.empty() && volume.node_pool != model::pool_of_all && node->node_pool != volume.node_pool)
      return true;
    const auto offered = node->host_volumes.find(volume.name);
    if (state.host_volume_on(node->id, volume.name) != nullptr ||
        (offered != node->host_volumes.end() && offered->second.id.empty()))
      ++with_volume;
    else if (node->status == model::NodeStatus::down || node->status == model::NodeStatus::disconnected ||
             !is_feasible(*node))
      ++infeasible;
    else
      volume.node_id = node->id;
    return volume.node_id.empty();
  });
  if (!volume.node_id.empty()) return {};
  return fmt::format(
      "no node meets constraints: {} nodes had existing volume, 0 nodes filtered by node pool governance, {} nodes "
      "were infeasible",
      with_volume, infeasible);
}

state::PutHostVolume put(const Call& call, DynamicHostVolume volume, bool changing) {
  volume.changing = changing;
  return {std::move(volume), call.now.wall};
}

Outcome undo(const Call& call, const DynamicHostVolume& volume, const Stored& before, const std::string& error) {
  const auto fail = [error](Call&, const Result&) -> Outcome { return failure(500, error); };
  if (before != nullptr) return commit_then(put(call, *before, false), fail);
  return commit_then(state::DeleteHostVolume{volume.namespace_, volume.id, call.now.wall}, fail);
}

Outcome store_result(Call& call, DynamicHostVolume volume, const Stored& before, const Result& result) {
  const auto made = wire::csi::response_of<DynamicHostVolume>(result);
  if (!made) return undo(call, volume, before, made.error());
  volume.host_path = made->host_path;
  volume.capacity_bytes = made->capacity_bytes;
  const std::string key = state::HostVolumes::key(volume);
  return commit_then(put(call, std::move(volume), false), [key](Call& later, const Result& applied) -> Outcome {
    const auto stored = later.state().row<state::HostVolumes>(key);
    if (!applied || stored == nullptr)
      return failure(500, applied ? "the volume was deleted during the operation" : applied.error());
    return finished(later, {{"Volume", volume_json(*stored)}, {"Warnings", ""}});
  });
}

Outcome provision(Call& call, VolumeOperation operation, const DynamicHostVolume& asked, const Stored& before) {
  DynamicHostVolume volume = asked;
  if (operation == VolumeOperation::create_host_volume)
    if (const std::string why = place(call.state(), volume); !why.empty())
      return failure(500, fmt::format("could not place volume \"{}\": {}", volume.name, why));

  return commit_then(
      put(call, before != nullptr ? *before : volume, true),
      [=](Call& later, const Result& reserved) mutable -> Outcome {
        // If a concurrent request took the volume's name on the chosen node, choose another node.
        if (!reserved && asked.node_id.empty() && later.state().host_volume_on(volume.node_id, volume.name) != nullptr)
          return provision(later, operation, asked, before);
        const auto stored = later.state().row<state::HostVolumes>(state::HostVolumes::key(volume));
        if (!reserved || stored == nullptr)
          return failure(500, reserved ? "the volume was deleted during the operation" : reserved.error());
        volume.create_index = stored->create_index;
        volume.node_pool = stored->node_pool;
        return ask_node(
            later, volume.node_id, {operation, std::make_shared<const DynamicHostVolume>(volume)},
            [volume, before](Call& last, const Result& result) { return store_result(last, volume, before, result); });
      });
}

Outcome write_host_volume(Call& call, VolumeOperation operation, acl::NamespaceCapability needed) {
  auto given = body_member<std::optional<DynamicHostVolume>>(call, "Volume");
  if (!given) return given.error();
  DynamicHostVolume volume = given->value_or(DynamicHostVolume{});
  if (volume.namespace_.empty()) volume.namespace_ = call.namespace_();
  if (!call.may(needed, volume.namespace_)) return denied_without(needed.name(), volume.namespace_);
  if (!*given) return failure(500, "missing volume definition");

  const bool creates = operation == VolumeOperation::create_host_volume;
  if (creates)
    volume.host_path.clear();
  else if (volume.node_id.empty())
    return failure(500, "cannot register volume: node ID is required");
  else if (!volume.host_path.starts_with('/'))
    return failure(500, volume.host_path.empty() ? "cannot register volume: host path is required"
                                                 : "cannot register volume: host path must be absolute");
  if (const std::string why = why_invalid(volume); !why.empty())
    return failure(500, "volume validation failed: " + why);
  if (call.state().find_namespace(volume.namespace_) == nullptr)
    return failure(500, fmt::format("volume validation failed: no such namespace \"{}\"", volume.namespace_));

  const Stored before = call.state().row<state::HostVolumes>(state::HostVolumes::key(volume));
  if (volume.id.empty())
    volume.id = call.rng.uuid();
  else if (before == nullptr)
    return failure(500, fmt::format("cannot update volume \"{}\": volume does not exist", volume.id));
  else if (const std::string why = inherit(volume, *before); !why.empty())
    return failure(500, fmt::format("validating volume \"{}\" update failed: {}", volume.id, why));
  if (const std::string why = validate_location(call.state(), volume); !why.empty())
    return failure(500, fmt::format("validating volume \"{}\" against state failed: {}", volume.name, why));

  if (creates) volume.capacity_bytes = 0;
  if (creates && volume.plugin_id.empty()) volume.plugin_id = "default";
  if (volume.requested_capabilities.empty())
    volume.requested_capabilities.push_back({"file-system", "single-node-writer"});
  volume.state = model::HostVolumeState::pending;
  volume.create_index = 0;
  return provision(call, operation, volume, before);
}

bool is_used_only_by_purged_jobs(const state::State& state, const DynamicHostVolume& volume) {
  bool purged = false;
  state.allocs_of_node(volume.node_id, [&](const state::Ref<model::Allocation>& alloc) {
    if (alloc->client_terminal() || !model::volume_uses(*alloc, "host").contains(volume.name)) return true;
    purged = is_of_purged_job(state, *alloc);
    return purged;
  });
  return purged;
}

}  // namespace

Outcome host_create(Call& call) {
  return write_host_volume(call, VolumeOperation::create_host_volume, "host-volume-create");
}

Outcome host_register(Call& call) {
  return write_host_volume(call, VolumeOperation::register_host_volume, "host-volume-register");
}

Outcome host_delete(Call& call) {
  const auto force = call.query.boolean("force", false);
  if (!force) return failure(400, "invalid force value");
  const Stored volume = call.state().row<state::HostVolumes>(state::pair_key(call.namespace_(), call.id));
  if (volume == nullptr) return failure(500, "no such volume: " + call.id);
  // If only tasks of purged jobs use the volume, wait for them to exit. Nomad deletes the data while they are still
  // running.
  const Instant until = call.first_asked + purge_timeout;
  if (!call.timed_out && call.now.instant < until && is_used_only_by_purged_jobs(call.state(), *volume))
    return Wait{{state::watch::node_allocs(volume->node_id)}, until};

  const auto forget = [volume](Call& later, const Result& result) {
    if (!result) return undo(later, *volume, volume, result.error());
    return commit_then(state::DeleteHostVolume{volume->namespace_, volume->id, later.now.wall},
                       [](Call& last, const Result& applied) -> Outcome {
                         return applied ? finished(last, {}) : failure(500, applied.error());
                       });
  };
  const auto unreachable = [forget, force = *force](Call& later, const Result&) {
    return forget(later,
                  force ? Result{} : std::unexpected("volume cannot be removed from unknown node without force=true"));
  };
  const auto remove = [volume, forget, unreachable](Call& later, const Result& reserved) -> Outcome {
    if (!reserved) return failure(500, reserved.error());
    return ask_node(later, volume->node_id, {VolumeOperation::delete_host_volume, volume}, forget, unreachable);
  };
  return call.state().node(volume->node_id) == nullptr ? remove(call, {})
                                                       : commit_then(put(call, *volume, true), remove);
}

Outcome delete_claim(Call& call) {
  return Write{state::DeleteHostVolumeClaim{call.namespace_(), call.id, call.now.wall}, done()};
}

}  // namespace core::api::volumes
