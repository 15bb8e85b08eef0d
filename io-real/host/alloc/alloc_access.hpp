// Controls which host users can enter an allocation directory, and disables setuid bits in it.
//
// The subdirectories are world-accessible, because containers have users that do not exist on the host. Access is
// therefore restricted at the allocation directory, with a POSIX ACL. On a file system without ACLs, the directory is
// opened to everyone if any other user needs it.
//
// On failure, these functions return false and set errno.
#pragma once

#include <sys/types.h>

#include <filesystem>
#include <string>
#include <vector>

#include "io-real/host/system/folder.hpp"

namespace io_real::host {

/// Restricts the directory to `users` and the existing ACL entries, or opens it to everyone if `any_user` is set.
bool set_access(const Folder& alloc, const std::vector<uid_t>& users, bool any_user);

/// Adds a user to the ACL.
bool admit_user(const std::filesystem::path& alloc_dir, const std::string& alloc_id, uid_t user);

/// Bind-mounts the directory on itself with `nosuid`, unless it is already mounted or the agent lacks permission. Call
/// this only while no task is using the directory.
bool mount_nosuid(const std::filesystem::path& alloc);

/// Removes the `nosuid` mount and all mounts below it.
bool unmount_nosuid(const std::filesystem::path& alloc);

}  // namespace io_real::host
