// Parses a job's `image` and its transport: "redis:7", "docker://redis", "oci-archive:local/app.tar".
#pragma once

#include <expected>
#include <string>

#include "core/drivers/engine/binds.hpp"
#include "core/drivers/engine/dialect.hpp"
#include "core/drivers/podman/config.hpp"

namespace core::drivers::podman {

/// Returns the image to fetch for a task. Requires `config.image` to be set. Short names are left for Podman to resolve
/// with its registries.conf.
std::expected<engine::ImageWish, std::string> image_wish(const TaskConfig& config, const PluginConfig& plugin,
                                                         const engine::HostPaths& paths);

}  // namespace core::drivers::podman
