// Builds the commands for host volume plugins and parses their output. Supports the built-in `mkdir` and executables
// that follow Nomad's plugin specification.
#pragma once

#include <expected>
#include <string>
#include <string_view>
#include "core/client/volumes/programs.hpp"
#include "core/client/volumes/settings.hpp"

namespace core::client {

inline constexpr std::string_view mkdir_plugin = "mkdir";

world::RunProgram fingerprint_program(const VolumeSettings& settings, const std::string& plugin_id);
/// Parses the plugin's fingerprint output and returns its version.
std::expected<std::string, std::string> read_fingerprint(const world::ProgramRan& ran);

/// Returns the command that creates, checks or deletes the volume. It has no call token yet.
std::expected<world::RunProgram, std::string> host_volume_program(const VolumeSettings& settings,
                                                                  wire::rpc::VolumeOperation operation,
                                                                  const model::DynamicHostVolume& volume);
/// Parses the result of a volume operation. After a successful create, sets the path and capacity in `volume`. Returns
/// the error, or "" on success.
std::string read_outcome(const VolumeSettings& settings, wire::rpc::VolumeOperation operation,
                         const world::ProgramRan& ran, model::DynamicHostVolume& volume);

}  // namespace core::client
