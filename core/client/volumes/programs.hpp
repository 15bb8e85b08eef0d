// The programs that the client runs for volumes, without their tokens, and the paths that it gives them.
#pragma once

#include <string>
#include <string_view>
#include <vector>
#include "core/wire/rpc/volume_call.hpp"
#include "core/world/work.hpp"

namespace core::client {

/// The agent's own helper (core/world/volume_program.hpp).
world::RunProgram volume_helper(std::vector<std::string> arguments);
/// A call of a CSI plugin; `method` is "Node/NodeStageVolume".
world::RunProgram csi_call(const std::string& socket, std::string_view method, std::string request = {},
                           Duration timeout = 2min);
/// What the helper printed, or why it failed.
wire::rpc::VolumeResult helper_result(const world::ProgramRan& ran);

/// Any text as one name in a path. Different texts give different names.
std::string path_segment(std::string_view text);
/// The folder under which a CSI plugin mounts volumes.
std::string csi_mount_root(const std::string& csi_dir, std::string_view plugin_id);

}  // namespace core::client
