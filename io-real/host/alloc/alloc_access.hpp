// Who on the host may enter an allocation's folder, and what setuid bits do in it.
//
// The folders within are open to all, because a task in an image has users that the host does not know. So the
// allocation's own folder keeps others out: it is closed, and its access control list names the users that may enter.
// On a file system without such lists, a folder that one other user needs is open to all.
//
// Calls that fail give false, with errno set.
#pragma once

#include <sys/types.h>

#include <filesystem>
#include <string>
#include <vector>

#include "io-real/host/system/folder.hpp"

namespace io_real::host {

/// Closes the folder to all but `users` and those that its list names already, or opens it to `any_user`.
bool set_access(const Folder& alloc, const std::vector<uid_t>& users, bool any_user);

/// Lets one more user in.
bool admit_user(const std::filesystem::path& alloc_dir, const std::string& alloc_id, uid_t user);

/// Mounts the folder on itself with `nosuid`, unless that was done or the agent may not mount. No task may be using it.
bool mount_nosuid(const std::filesystem::path& alloc);

/// Takes that mount away, with all mounts in it.
bool unmount_nosuid(const std::filesystem::path& alloc);

}  // namespace io_real::host
