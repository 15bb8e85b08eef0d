// Formats volumes, claims, snapshots and plugins as text.
#pragma once

#include <string>
#include "agent/cli/json.hpp"
#include "agent/cli/output/style.hpp"

namespace agent::cli::volumes {

// These functions format a list as a table.
std::string format_host_volumes(const Json& volumes, const Style& style);
std::string format_csi_volumes(const Json& volumes, const Style& style);
std::string format_external_volumes(const Json& volumes, const Style& style);
std::string format_claims(const Json& claims, const Style& style);
std::string format_snapshots(const Json& snapshots, const Style& style);
std::string format_plugins(const Json& plugins, const Style& style);

// These functions format the details of one object. `brief` is set by the -short flag.
std::string format_host_volume(const Json& volume, bool brief, const Style& style);
std::string format_csi_volume(const Json& volume, bool brief, const Style& style);
std::string format_plugin(const Json& plugin, bool brief, const Style& style);

/// Formats the tables of a task's volumes for `alloc status`. Each table is followed by an empty line.
std::string format_task_volumes(const Json& alloc, const std::string& task);
/// Returns the names of the CSI volumes used by running allocations, for `node status`.
std::string csi_volume_names(const Json& allocs);

}  // namespace agent::cli::volumes
