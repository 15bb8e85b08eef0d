// Checks the paths that a call gives to the container engine. The engine takes names and follows links in them as root,
// so they are checked immediately before the call is sent.
#pragma once

#include <filesystem>
#include <string>

#include "core/world/engine.hpp"
#include "io-real/host/system/fd.hpp"

namespace io_real::engine {

/// Why the call must not be sent; empty if it may be.
std::string refusal_of_paths(const std::filesystem::path& alloc_dir, const core::world::CallEngine& call);

/// Carries out CallEngine::rootless. False with errno set.
bool admit_engine(const std::filesystem::path& alloc_dir, const core::world::CallEngine& call);

/// Opens the call's `body_file`, within the folders of its task if it names one. Empty with errno set.
host::Fd open_body_file(const std::filesystem::path& alloc_dir, const core::world::CallEngine& call);

}  // namespace io_real::engine
