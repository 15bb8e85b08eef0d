// Mounts that are made whole before they are put anywhere: nobody sees one half done, and no path is walked twice.
// Linux 5.12 or later. All fail with errno set.
#pragma once

#include <cstdint>
#include <initializer_list>
#include <optional>

#include "io-real/host/system/fd.hpp"

namespace io_real::host {

/// What `at` means, as a mount of its own; with what is mounted below it if `whole`.
Fd clone_mount(const Fd& at, bool whole);

struct MountOption {
  const char* name;
  const char* value;  // null: the name says it all
};
/// A new instance of a file system; `attributes` are MOUNT_ATTR_*.
Fd make_mount(const char* type, std::initializer_list<MountOption> options, std::uint64_t attributes);

/// Adds MOUNT_ATTR_* to a mount, and to those below it if `whole`. `propagation` is MS_PRIVATE or the like; 0 leaves
/// it.
bool change_mount(const Fd& mount, std::uint64_t attributes, std::uint64_t propagation, bool whole);

/// Puts it where `at` is, on top of whatever is there.
bool put_mount(const Fd& mount, const Fd& at);

/// Whether the folder is the top of a mount. Nothing: it is not known.
std::optional<bool> is_mount(const Fd& folder);

/// Whether an errno of these calls means that this process may not mount, or that the kernel cannot.
bool forbids_mounts(int error);

}  // namespace io_real::host
