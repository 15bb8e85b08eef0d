// A task's secrets directory. It is a tmpfs if the agent can mount one, which keeps secrets off the disk.
//
// The agent writes a marker file to the directory before mounting the tmpfs over it. If a directory is in use and has
// no marker, either release 0.2.0 created it or the agent cannot mount, and it stays on disk until the next reboot. A
// power loss may truncate the marker, but only release 0.3.0 reads its contents.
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
