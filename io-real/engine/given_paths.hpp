// Checks the paths that a call passes to the container engine. The engine resolves them as root and follows symlinks,
// so they are checked immediately before the call is sent.
#pragma once

#include <filesystem>
#include <string>

#include "core/world/engine.hpp"
#include "io-real/host/system/fd.hpp"

namespace io_real::engine {

/// Returns the reason to reject the call, or "" if its paths are safe.
std::string refusal_of_paths(const std::filesystem::path& alloc_dir, const core::world::CallEngine& call);

/// Implements CallEngine::rootless. Returns false and sets errno on failure.
bool admit_engine(const std::filesystem::path& alloc_dir, const core::world::CallEngine& call);

/// Opens the call's `body_file`, confined to the task's directories if a task is set. Returns an empty Fd and sets
/// errno on failure.
host::Fd open_body_file(const std::filesystem::path& alloc_dir, const core::world::CallEngine& call);

}  // namespace io_real::engine
