// Creates and configures mounts while they are detached, and then attaches them. A partly configured mount is therefore
// never visible, and no path is resolved twice. Requires Linux 5.12 or later. All functions set errno on failure.
#pragma once

#include <cstdint>
#include <initializer_list>
#include <optional>

#include "io-real/host/system/fd.hpp"

namespace io_real::host {

/// Creates a detached bind mount of `at`, including submounts if `whole` is set.
Fd clone_mount(const Fd& at, bool whole);

struct MountOption {
  const char* name;
  const char* value;  // null for a flag
};
/// Creates a detached mount of a new file system of the given type. `attributes` are MOUNT_ATTR_* flags.
Fd make_mount(const char* type, std::initializer_list<MountOption> options, std::uint64_t attributes);

/// Sets MOUNT_ATTR_* flags on a mount, recursively if `whole` is set. `propagation` is a flag such as MS_PRIVATE, or 0
/// for no change.
bool change_mount(const Fd& mount, std::uint64_t attributes, std::uint64_t propagation, bool whole);

/// Attaches the mount on top of `at`.
bool put_mount(const Fd& mount, const Fd& at);

/// Whether the directory is a mount point. Returns nullopt on error.
std::optional<bool> is_mount(const Fd& folder);

/// Returns true if `error` means that this process lacks permission to mount, or that the kernel does not support these
/// calls.
bool forbids_mounts(int error);

}  // namespace io_real::host
