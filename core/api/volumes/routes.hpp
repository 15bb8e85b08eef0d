// API routes for volumes and CSI plugins.
#pragma once

#include <span>
#include "core/api/route.hpp"

namespace core::api::volumes {

std::span<const Route> routes();

/// Whether the caller may submit a job that mounts these volumes and runs these plugins.
bool may_use_volumes(const Call& call, const model::Job& job);
/// Returns the first capability for which may_use_volumes() is false, or "".
std::string missing_capability(const Call& call, const model::Job& job);

// reads.cpp
Outcome list_volumes(Call& call);
Outcome list_claims(Call& call);
Outcome list_plugins(Call& call);
Outcome host_read(Call& call);
Outcome csi_read(Call& call);
Outcome plugin_read(Call& call);

// host_writes.cpp
Outcome host_create(Call& call);
Outcome host_register(Call& call);
Outcome host_delete(Call& call);
Outcome delete_claim(Call& call);

// csi_register.cpp
Outcome csi_create(Call& call);
Outcome csi_register(Call& call);

// csi_remove.cpp
Outcome csi_delete(Call& call);
Outcome csi_deregister(Call& call);
Outcome csi_detach(Call& call);

// csi_provider.cpp
Outcome list_external(Call& call);
Outcome list_snapshots(Call& call);
Outcome create_snapshots(Call& call);
Outcome delete_snapshot(Call& call);

}  // namespace core::api::volumes
