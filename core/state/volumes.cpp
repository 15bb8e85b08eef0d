// Applies the commands for volumes and their claims. Conflicts over names and claims are resolved here, in log order.
#include <fmt/format.h>
#include "core/base/rng.hpp"
#include "core/model/volume_use.hpp"
#include "core/state/apply.hpp"

namespace core::state {
namespace {

model::HostVolumeState state_on(const model::Node& node, const model::DynamicHostVolume& volume) {
  using enum model::HostVolumeState;
  if (volume.changing) return pending;
  const auto offered = node.host_volumes.find(volume.name);
  if (offered == node.host_volumes.end() || offered->second.id != volume.id)
    return volume.state == pending ? pending : unavailable;
  return node.status == model::NodeStatus::down ? unavailable : ready;
}

std::vector<Ref<model::HostVolumeClaim>> host_claims_under(const Tables& tables, std::string_view key) {
  std::vector<Ref<model::HostVolumeClaim>> out;
  for_each_prefixed(tables.rows<HostVolumeClaims>(), pair_key(key, ""), [&](const auto& row) {
    out.push_back(row.value);
    return true;
  });
  return out;
}

}  // namespace

void Tables::index(const Ref<model::DynamicHostVolume>& volume) {
  host_volumes_by_node_.insert_or_assign(pair_key(volume->node_id, volume->name), volume);
}

void Tables::unindex(const model::DynamicHostVolume& volume) {
  host_volumes_by_node_.erase(pair_key(volume.node_id, volume.name));
}

Ref<model::DynamicHostVolume> State::host_volume_on(std::string_view node_id, std::string_view name) const {
  const auto* const found = tables_.host_volumes_by_node().find(pair_key(node_id, name));
  return found != nullptr ? *found : nullptr;
}

Apply::Error Apply::check_is_unused(const model::DynamicHostVolume& volume) const {
  std::vector<std::string_view> users;
  for_each_prefixed(tables_.allocs_by_node(), pair_key(volume.node_id, ""), [&](const Ref<model::Allocation>& alloc) {
    if (!alloc->client_terminal() && model::volume_uses(*alloc, "host").contains(volume.name))
      users.emplace_back(alloc->id);
    return true;
  });
  return users.empty() ? "" : fmt::format("volume {} in use by allocations: [{}]", volume.id, fmt::join(users, " "));
}

Apply::Error Apply::on(const PutHostVolume& command) {
  model::DynamicHostVolume volume = command.volume;
  if (auto error = check_id("volume", volume.id); !error.empty()) return error;
  if (auto error = check_id("volume namespace", volume.namespace_); !error.empty()) return error;
  const auto* const node = tables_.rows<Nodes>().find(volume.node_id);
  if (node == nullptr) return fmt::format("host volume {} has nonexistent node ID {}", volume.id, volume.node_id);
  const auto* const before = tables_.rows<HostVolumes>().find(HostVolumes::key(volume));
  if (before == nullptr && volume.create_index != 0) return "no such volume: " + volume.id;
  const auto* const namesake = tables_.host_volumes_by_node().find(pair_key(volume.node_id, volume.name));
  if (namesake != nullptr && HostVolumes::key(**namesake) != HostVolumes::key(volume))
    return "volume name already exists on this node";
  if (before != nullptr && volume.changing)
    if (auto error = check_is_unused(*before->value); !error.empty()) return error;

  volume.node_pool = node->value->node_pool;
  volume.state = state_on(*node->value, volume);
  volume.last_claimed_by = before != nullptr ? before->value->last_claimed_by : "";
  volume.create_time = before != nullptr ? before->value->create_time : unix_ns();
  volume.modify_time = unix_ns();
  put_row<HostVolumes>(std::move(volume));
  return {};
}

Apply::Error Apply::on(const DeleteHostVolume& command) {
  const auto* const row = tables_.rows<HostVolumes>().find(pair_key(command.namespace_, command.id));
  if (row == nullptr) return "no such volume: " + command.id;
  // Skip the check while the volume is `changing`, because allocations that use its name are then using the node's
  // static volume of that name.
  if (!row->value->changing)
    if (auto error = check_is_unused(*row->value); !error.empty()) return error;
  erase_host_volume(*row->value);
  return {};
}

void Apply::erase_host_volume(const model::DynamicHostVolume& volume) {
  release_claims(volume.namespace_, [&](const model::HostVolumeClaim& claim) { return claim.volume_id == volume.id; });
  erase_row<HostVolumes>(HostVolumes::key(volume));
}

void Apply::settle_host_volumes(const model::Node& node, bool is_removed) {
  if (tables_.host_volumes_by_node().empty()) return;
  std::vector<Ref<model::DynamicHostVolume>> volumes;
  for_each_prefixed(tables_.host_volumes_by_node(), pair_key(node.id, ""), [&](const auto& volume) {
    volumes.push_back(volume);
    return true;
  });
  for (const auto& before : volumes) {
    const auto state = is_removed ? model::HostVolumeState::unavailable : state_on(node, *before);
    if (is_removed && node.gc_volumes_on_node_gc) {
      erase_host_volume(*before);
    } else if (state != before->state || node.node_pool != before->node_pool) {
      model::DynamicHostVolume volume = *before;
      volume.state = state;
      volume.node_pool = node.node_pool;
      put_row<HostVolumes>(std::move(volume));
    }
  }
}

void Apply::claim_sticky_volumes(const model::Allocation& alloc, bool by_instance) {
  if (tables_.host_volumes_by_node().empty()) return;
  const model::TaskGroup* const group = alloc.job->find_group(alloc.task_group);
  if (group == nullptr) return;
  for (const auto& [alias, request] : group->volumes) {
    const auto* const found = tables_.host_volumes_by_node().find(pair_key(alloc.node_id, request.source));
    if (request.type != "host" || !request.sticky || found == nullptr) continue;
    model::DynamicHostVolume volume = **found;
    // The ID is derived from a hash, because every server must compute the same ID.
    const std::string id = base::Rng(describe::hash_of(alloc.id + volume.id)).uuid();
    model::HostVolumeClaim claim{id,       alloc.namespace_, alloc.job_id,  alloc.task_group,
                                 alloc.id, volume.id,        request.source};
    const auto stored = [&] { return tables_.rows<HostVolumeClaims>().find(HostVolumeClaims::key(claim)); };
    // Take over a claim that names no instance, unless it belongs to another instance that shares the volume.
    if (const auto* const unnamed = by_instance ? stored() : nullptr) {
      const auto* const holder = tables_.allocs().find(unnamed->value->alloc_id);
      if (holder == nullptr || holder->value->name == alloc.name) {
        claim.id = unnamed->value->id;
        erase_row<HostVolumeClaims>(HostVolumeClaims::key(claim));
      }
    }
    if (by_instance) claim.alloc_name = alloc.name;
    if (const auto* const before = stored(); before != nullptr && !before->value->released)
      claim.id = before->value->id;
    put_row<HostVolumeClaims>(std::move(claim));
    if (!by_instance || request.read_only || volume.last_claimed_by == alloc.name) continue;
    volume.last_claimed_by = alloc.name;
    put_row<HostVolumes>(std::move(volume));
  }
}

std::size_t Apply::release_claims(std::string_view namespace_,
                                  const std::function<bool(const model::HostVolumeClaim&)>& is_meant) {
  std::size_t count = 0;
  for (const auto& before : host_claims_under(tables_, namespace_)) {
    if (before->released || !is_meant(*before)) continue;
    ++count;
    model::HostVolumeClaim claim = *before;
    claim.released = true;
    // A released row is erased with its job, so it must not stay if that is gone already.
    const bool is_orphan = claim.outlived_job && !tables_.rows<Jobs>().contains(job_key(namespace_, claim.job_id));
    if (claim.alloc_name.empty() || is_orphan)
      erase_row<HostVolumeClaims>(HostVolumeClaims::key(claim));
    else
      put_row<HostVolumeClaims>(std::move(claim));
  }
  return count;
}

bool outlives_collection(const model::HostVolumeClaim& claim, const model::Job& job) {
  return !claim.released && job.parent_id.empty() && !job.is_per_node();
}

void Apply::erase_claims(const model::Job& job, bool keeps_claims) {
  for (const auto& before : host_claims_under(tables_, job_key(job.namespace_, job.id))) {
    model::HostVolumeClaim claim = *before;
    claim.outlived_job = keeps_claims && outlives_collection(claim, job);
    if (claim.outlived_job)
      put_row<HostVolumeClaims>(std::move(claim));
    else
      erase_row<HostVolumeClaims>(HostVolumeClaims::key(claim));
  }
}

Apply::Error Apply::on(const DeleteHostVolumeClaim& command) {
  const auto is_meant = [&](const model::HostVolumeClaim& claim) { return claim.id == command.id; };
  return release_claims(command.namespace_, is_meant) == 0 ? "task group volume claim does not exist" : "";
}

Apply::Error Apply::on(const PutCsiVolume& command) {
  model::CsiVolume volume = command.volume;
  if (auto error = check_id("volume", volume.id); !error.empty()) return error;
  if (auto error = check_id("volume namespace", volume.namespace_); !error.empty()) return error;
  volume.claims.clear();
  volume.create_time = volume.modify_time = unix_ns();
  if (const auto* const row = tables_.rows<CsiVolumes>().find(CsiVolumes::key(volume))) {
    const model::CsiVolume& before = *row->value;
    if (before.external_id != volume.external_id || before.plugin_id != volume.plugin_id)
      return "volume identity cannot be updated: " + volume.id;
    volume.claims = before.claims;
    volume.create_time = before.create_time;
  }
  put_row<CsiVolumes>(std::move(volume));
  return {};
}

Apply::Error Apply::on(const DeleteCsiVolume& command) {
  const std::string key = pair_key(command.namespace_, command.id);
  const auto* const row = tables_.rows<CsiVolumes>().find(key);
  if (row == nullptr) return "volume not found: " + command.id;
  for (const auto& [alloc_id, claim] : row->value->claims) {
    const auto* const alloc = tables_.allocs().find(alloc_id);
    if (!command.force || (alloc != nullptr && !alloc->value->terminal())) return "volume in use: " + command.id;
  }
  erase_row<CsiVolumes>(key);
  return {};
}

Apply::Error Apply::on(const ChangeCsiClaim& command) {
  const auto* const row = tables_.rows<CsiVolumes>().find(pair_key(command.namespace_, command.volume_id));
  if (row == nullptr) return "volume not found: " + command.volume_id;
  model::CsiVolume volume = *row->value;
  const model::CsiClaim& claim = command.claim;
  if (const auto before = volume.claims.find(claim.alloc_id); before != volume.claims.end()) {
    if (claim.state <= before->second.state) return {};
  } else {
    if (claim.state != model::CsiClaimState::taken) return "volume has no claim for allocation " + claim.alloc_id;
    if (auto error = model::claim_refusal(volume, claim); !error.empty()) return error;
  }

  if (claim.state == model::CsiClaimState::released)
    volume.claims.erase(claim.alloc_id);
  else
    volume.claims[claim.alloc_id] = claim;
  volume.modify_time = unix_ns();
  put_row<CsiVolumes>(std::move(volume));
  return {};
}

}  // namespace core::state
