// The folders of an allocation (client-internals.md §8): made, and removed with all that is in them.
#pragma once

#include <filesystem>
#include <string>

#include "core/world/host.hpp"

namespace io_real::host {

/// Makes what of the allocation's folders is not there yet. "" or the error, which names the folder.
std::string make_alloc_dir(const std::filesystem::path& alloc_dir, const core::world::MakeAllocDir& make);

/// Removes the allocation's folders and its tasks' records. Links are removed, not followed. What a task has
/// mounted there stays, with the folders that lead to it. False when anything is left.
bool remove_alloc_dir(const std::filesystem::path& alloc_dir, const std::filesystem::path& state_dir,
                      const std::string& alloc_id);

/// Takes the agent's mounts in the folders of all allocations away.
void unmount_allocations(const std::filesystem::path& alloc_dir);

}  // namespace io_real::host
