// Reads a whole directory at startup. The agent treats missing files as never written and may start as a new cluster or
// node, so an unreadable file is always an error and is never skipped.
#pragma once

#include "core/world/disk.hpp"

namespace io_real::disk {

/// Reads every file directly in the directory, relative to `root`, following symlinks to files. Transient errors (out
/// of descriptors or memory) are retried for a few seconds.
core::world::DirectoryRead read_folder(int root, const core::world::ReadDirectory& read);

}  // namespace io_real::disk
