// Determines which host users may access an allocation directory.
#pragma once

#include "core/client/options.hpp"
#include "core/drivers/driver.hpp"
#include "core/model/allocation.hpp"
#include "core/world/host.hpp"

namespace core::client {

/// Returns the access rules for the group's allocation directory:
/// - If a task has no filesystem isolation, the user that it runs as gets access.
/// - A root task may switch to another user, as web servers do. The directory is then open to all users, unless
///   the operator has configured private directories.
/// - Setuid bits are disabled unless all tasks run on the host with the same driver and user. Such tasks could place a
///   setuid program elsewhere anyway, and may need one here, for example for a build in a chroot.
world::FolderAccess folder_access(const model::TaskGroup& group, const Options& options,
                                  const drivers::Rows& rows = {});

}  // namespace core::client
