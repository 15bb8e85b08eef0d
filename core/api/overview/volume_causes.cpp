// Finds out why no node can give a group its volumes.
#include <algorithm>
#include <set>
#include <utility>

#include <fmt/format.h>

#include "core/api/overview/tested_causes.hpp"
#include "core/model/volume_capability.hpp"
#include "core/model/volume_use.hpp"
#include "core/scheduler/feasibility.hpp"

namespace core::api {
namespace {

struct VolumeFinding {
  std::string text;  // completes "Volume X ..."
  std::string advice{};
};

VolumeFinding held_by(const Call& call, const model::Job& job, const model::Allocation& holder) {
  if (!call.may("read-job", holder.namespace_)) return {"is in use by a job in another namespace"};
  const bool is_own = holder.namespace_ == job.namespace_ && holder.job_id == job.id;
  return {fmt::format(R"(is in use by allocation {:.8} of job "{}" on node "{}")", holder.id, holder.job_id,
                      holder.node_name),
          is_own ? "Give each instance its own volume, or use an access mode that allows several writers."
                 : "Stop that job, or use an access mode that allows several writers in both."};
}

std::optional<VolumeFinding> host_volume_fault(const Call& call, const model::Job& job, const model::Node& node,
                                               const model::VolumeRequest& request) {
  const model::HostVolume& offered = node.host_volumes.at(request.source);
  if (offered.id.empty()) {
    if (request.sticky) return VolumeFinding{"is not a dynamic host volume, so it cannot be sticky", "Remove sticky."};
    if (request.read_only || !offered.read_only) return std::nullopt;
    return VolumeFinding{"is read-only", "Set read_only in the job's volume block, or remove it from the client's."};
  }
  const auto volume = call.state().row<state::HostVolumes>(state::pair_key(job.namespace_, offered.id));
  if (volume == nullptr)
    return VolumeFinding{
        fmt::format(R"(is on node "{}", but is not registered in the job's namespace)", node.name),
        "`nomad volume status -type host -namespace '*'` shows its namespace. If the servers do not know it, "
        "run `nomad volume register` with its old path, because `volume create` makes an empty one."};
  if (volume->state != model::HostVolumeState::ready) return VolumeFinding{"is not ready"};
  const model::VolumeCapability wanted = model::capability_for(request);
  if (!model::has_capability(*volume, wanted))
    return VolumeFinding{fmt::format(R"(has no capability with access_mode "{}" and attachment_mode "{}")",
                                     wanted.access_mode, wanted.attachment_mode),
                         "Add that capability to the volume, or name one that it has in the job's volume block."};
  std::optional<VolumeFinding> out;
  call.state().live_allocs_of_node(node.id, [&](const state::Ref<model::Allocation>& alloc) {
    if (!alloc->terminal() &&
        model::writers_conflict(node, {{request.source, &request}}, model::volume_uses(*alloc, "host")))
      out = held_by(call, job, *alloc);
    return !out && spend_on_row(call.budget);
  });
  return out;
}

/// Returns a finding only if none of the nodes can give the volume.
std::optional<VolumeFinding> test_host_volume(const Call& call, const model::Job& job,
                                              const std::vector<ClusterFacts::ReadyNode>& nodes,
                                              const model::VolumeRequest& request) {
  std::optional<VolumeFinding> out;
  for (const ClusterFacts::ReadyNode& one : nodes) {
    if (!call.budget.spend(1)) return std::nullopt;
    if (!one.node->host_volumes.contains(request.source)) continue;
    out = host_volume_fault(call, job, *one.node, request);
    if (!out) return out;
  }
  return out.value_or(
      VolumeFinding{"is on none of the ready nodes that suit the group", "Check its name and its node, or create it."});
}

std::optional<VolumeFinding> test_csi_volume(const Call& call, const model::Job& job,
                                             const model::VolumeRequest& request) {
  const auto volume = call.state().row<state::CsiVolumes>(state::pair_key(job.namespace_, request.source));
  if (volume == nullptr) return VolumeFinding{"does not exist in the job's namespace", "Create or register it."};
  for (const auto& [alloc_id, claim] : volume->claims) {
    if (!spend_on_row(call.budget)) break;
    const auto holder = call.state().alloc(alloc_id);
    if (holder != nullptr && holder->job_id != job.id &&
        model::claims_conflict(*volume, model::claim_for(request), claim))
      return held_by(call, job, *holder);
  }
  return std::nullopt;
}

}  // namespace

std::vector<UnknownHostVolume> unknown_host_volumes(const Call& call) {
  std::vector<UnknownHostVolume> out;
  if (!call.identity.rights->on_nodes().may("read")) return out;
  std::set<std::string> known;
  call.state().rows<state::HostVolumes>("", [&](const auto& volume) {
    known.insert(volume->id);
    return spend_on_row(call.budget);
  });
  call.state().nodes("", [&](const state::Ref<model::Node>& node) {
    for (const auto& [name, volume] : node->host_volumes)
      if (!volume.id.empty() && !known.contains(volume.id)) out.push_back({node, &volume});
    return spend_on_row(call.budget);
  });
  return out;
}

void test_volumes(const Call& call, ClusterFacts& cluster, const model::Job& job, const model::TaskGroup& group,
                  Problem& problem) {
  auto nodes = cluster.ready_nodes_for(job);
  if (!nodes) return;
  const scheduler::JobRules job_rules(job);
  const scheduler::GroupRules group_rules(group, false);
  std::erase_if(*nodes, [&](const ClusterFacts::ReadyNode& one) {
    return !job_rules.refuses(*one.node).empty() || !group_rules.refuses(*one.node).empty();
  });
  for (const auto& [alias, request] : group.volumes) {
    if (request.per_alloc) continue;  // the scheduler does not record which instance it could not place
    auto found =
        request.type == "csi" ? test_csi_volume(call, job, request) : test_host_volume(call, job, *nodes, request);
    if (!found) continue;
    const std::string sentence = fmt::format(" Volume \"{}\" {}.", request.source, found->text);
    problem.cause += sentence;
    problem.facts.shared_text += sentence;
    problem.root_key += sentence;
    problem.facts.advice = std::move(found->advice);
    return;
  }
}

}  // namespace core::api
