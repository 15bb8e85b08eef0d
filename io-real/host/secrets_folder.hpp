// A task's folder for secrets: in memory where the agent may mount that, so that they reach no disk.
//
// Beneath the mount lies a file that says how much it holds. By that the folder is known after the machine was started
// anew, when the mount is gone. A folder without it is an ordinary one, and stays so: an earlier release made it, or
// the agent may not mount.
#pragma once

#include <filesystem>
#include <string>

#include "core/world/host.hpp"
#include "io-real/host/folder.hpp"

namespace io_real::host {

/// Makes the folder where it is not there yet. "" or the error, which names it by `path`.
std::string make_secrets_folder(const Folder& task, const std::filesystem::path& path,
                                const core::world::SecretsFolder& wanted);

/// Mounts anew what a start of the machine has taken from the allocations' folders for secrets, which are empty then.
void restore_secrets_folders(const std::filesystem::path& alloc_dir);

/// Takes the mounts of one allocation away, so that its folders can be removed.
void unmount_secrets(const std::filesystem::path& alloc);
/// The same of all.
void unmount_all_secrets(const std::filesystem::path& alloc_dir);

}  // namespace io_real::host
