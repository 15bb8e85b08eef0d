// A task's folder for secrets: in memory where the agent may mount that, so that they reach no disk.
//
// Beneath the mount lies a marker. A folder in use without it is an ordinary one until the next reboot: release 0.2.0
// made it, or the agent may not mount. Only release 0.3.0 reads the marker's text, which a power loss may cut short.
#pragma once

#include <filesystem>
#include <string>

#include "core/world/host.hpp"
#include "io-real/host/system/folder.hpp"

namespace io_real::host {

/// Makes and mounts the folder where it is not yet. "" or the error, which names it by `path`. A mount that is allowed
/// and fails is an error.
std::string make_secrets_folder(const Folder& task, const std::filesystem::path& path,
                                const core::world::SecretsFolder& wanted, core::world::MakeAllocDir::Mode mode);

/// Takes the mounts of one allocation away, so that its folders can be removed.
void unmount_secrets(const std::filesystem::path& alloc);

}  // namespace io_real::host
