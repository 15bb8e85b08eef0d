// Who on the host needs to enter an allocation's folder. All others stay out.
#pragma once

#include "core/client/options.hpp"
#include "core/model/allocation.hpp"
#include "core/world/host.hpp"

namespace core::client {

/// - A task that sees the host's files needs its user let in. One of root may go on as any user, as a web server does,
///   so its folder is open to all unless the operator has asked for private folders.
/// - Setuid bits are turned off, unless all tasks run on the host by one driver and as one user. Those can leave such a
///   program anywhere else, and may need one here, as a build in a chroot does.
world::FolderAccess folder_access(const model::TaskGroup& group, const Options& options);

}  // namespace core::client
