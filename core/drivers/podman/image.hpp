// A job's `image`, with its transport: "redis:7", "docker://redis", "oci-archive:local/app.tar".
#pragma once

#include <expected>
#include <string>

#include "core/drivers/engine/binds.hpp"
#include "core/drivers/engine/dialect.hpp"
#include "core/drivers/podman/config.hpp"

namespace core::drivers::podman {

/// `config.image` is set. A short name stays as it is written, and Podman resolves it by its registries.conf.
std::expected<engine::ImageWish, std::string> image_wish(const TaskConfig& config, const PluginConfig& plugin,
                                                         const engine::HostPaths& paths);

}  // namespace core::drivers::podman
