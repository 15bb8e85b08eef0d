// A task's secrets directory. It is a tmpfs if the agent can mount one, which keeps secrets off the disk.
//
// A marker file is stored under the mount. A directory in use without the marker stays an ordinary directory until the
// next reboot: either release 0.2.0 created it, or the agent cannot mount. Only release 0.3.0 reads the marker's
// contents, which a power loss may truncate.
#pragma once

#include <filesystem>
#include <string>

#include "core/world/host.hpp"
#include "io-real/host/system/folder.hpp"

namespace io_real::host {

/// Creates and mounts the directory if necessary. Returns "" on success, or an error that names `path`. A failed mount
/// is an error unless the agent lacks permission to mount.
std::string make_secrets_folder(const Folder& task, const std::filesystem::path& path,
                                const core::world::SecretsFolder& wanted, core::world::MakeAllocDir::Mode mode);

/// Unmounts an allocation's secrets directories so that they can be removed.
void unmount_secrets(const std::filesystem::path& alloc);

}  // namespace io_real::host
