// Volumes, claims, snapshots and plugins as text.
#pragma once

#include <string>
#include "agent/cli/json.hpp"
#include "agent/cli/output/style.hpp"

namespace agent::cli::volumes {

// Lists.
std::string format_host_volumes(const Json& volumes, const Style& style);
std::string format_csi_volumes(const Json& volumes, const Style& style);
std::string format_external_volumes(const Json& volumes, const Style& style);
std::string format_claims(const Json& claims, const Style& style);
std::string format_snapshots(const Json& snapshots, const Style& style);
std::string format_plugins(const Json& plugins, const Style& style);

// One of a kind; `brief` is -short.
std::string format_host_volume(const Json& volume, bool brief, const Style& style);
std::string format_csi_volume(const Json& volume, bool brief, const Style& style);
std::string format_plugin(const Json& plugin, bool brief, const Style& style);

/// The tables of what a task mounts, for `alloc status`; each is followed by an empty line.
std::string format_task_volumes(const Json& alloc, const std::string& task);
/// The names of the CSI volumes of those allocations that run, for `node status`.
std::string csi_volume_names(const Json& allocs);

}  // namespace agent::cli::volumes
