// Builds the commands and paths for volume operations. The commands have no call token yet.
#pragma once

#include <string>
#include <string_view>
#include <vector>
#include "core/wire/rpc/volume_call.hpp"
#include "core/world/work.hpp"

namespace core::client {

/// Builds a command that runs the agent's built-in volume helper (core/world/volume_program.hpp).
world::RunProgram volume_helper(std::vector<std::string> arguments);
/// Builds a CSI plugin call. `method` is a name such as "Node/NodeStageVolume".
world::RunProgram csi_call(const std::string& socket, std::string_view method, std::string request = {},
                           Duration timeout = 2min);
/// Returns the helper's output or its error.
wire::rpc::VolumeResult helper_result(const world::ProgramRan& ran);

/// Encodes any string as a single path component. Different strings give different components.
std::string path_segment(std::string_view text);
/// Returns the directory under which a CSI plugin mounts volumes.
std::string csi_mount_root(const std::string& csi_dir, std::string_view plugin_id);

}  // namespace core::client
