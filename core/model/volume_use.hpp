// Determines which volumes an allocation uses and which uses conflict. The scheduler, the state store and the client
// share these rules.
#pragma once

#include <map>
#include <string>
#include <string_view>
#include "core/model/allocation.hpp"
#include "core/model/node.hpp"
#include "core/model/volume.hpp"

namespace core::model {

/// Returns the volume name or ID that a request refers to. For the source "data" in allocation "web.db[3]", this is
/// "data", or "data[3]" with `per_alloc`.
std::string volume_source(const VolumeRequest& request, std::string_view alloc_name);

/// Volume requests, keyed by volume name or ID. If several requests refer to one volume, the map keeps the one with the
/// most exclusive write access.
using VolumeUses = std::map<std::string, const VolumeRequest*>;

/// `type` is "host" or "csi". The result points into the group.
VolumeUses volume_uses(const TaskGroup& group, std::string_view alloc_name, std::string_view type);
/// Returns the allocation's volume requests. Uses `job` if the allocation has no job attached, as is the case in a
/// plan.
VolumeUses volume_uses(const Allocation& alloc, std::string_view type, const Job* job = nullptr);

/// Whether `one` and `other` write to the same dynamic host volume, and either requires exclusive write access.
bool writers_conflict(const Node& node, const VolumeUses& one, const VolumeUses& other);

/// Returns why the group's data forbids running an allocation beside its replacement, or an empty string.
std::string overlap_refusal(const TaskGroup& group);

/// Creates a CSI claim with the request's access and attachment modes.
CsiClaim claim_for(const VolumeRequest& request);
/// Whether the volume cannot have both claims at the same time.
bool claims_conflict(const CsiVolume& volume, const CsiClaim& one, const CsiClaim& other);
bool is_writable(const CsiVolume& volume);
/// Returns why the volume cannot accept the claim now, or an empty string if it can.
std::string claim_refusal(const CsiVolume& volume, const CsiClaim& claim);

bool runs_csi_plugin(const Job& job);

}  // namespace core::model
