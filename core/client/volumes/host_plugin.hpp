// How host volume plugins are run, and what their output means: the built-in `mkdir`, and executable files that follow
// Nomad's plugin specification.
#pragma once

#include <expected>
#include <string>
#include <string_view>
#include "core/client/volumes/programs.hpp"
#include "core/client/volumes/settings.hpp"

namespace core::client {

inline constexpr std::string_view mkdir_plugin = "mkdir";

world::RunProgram fingerprint_program(const VolumeSettings& settings, const std::string& plugin_id);
/// The plugin's version.
std::expected<std::string, std::string> read_fingerprint(const world::ProgramRan& ran);

/// The program that creates, checks or deletes the volume, without a token.
std::expected<world::RunProgram, std::string> host_volume_program(const VolumeSettings& settings,
                                                                  wire::rpc::VolumeOperation operation,
                                                                  const model::DynamicHostVolume& volume);
/// Notes path and capacity in `volume`. Returns the error; empty when there is none.
std::string read_outcome(const VolumeSettings& settings, wire::rpc::VolumeOperation operation,
                         const world::ProgramRan& ran, model::DynamicHostVolume& volume);

}  // namespace core::client
