// podman: tasks are containers of one or more Podman services, rootful or rootless.
#pragma once

#include <memory>

#include "core/drivers/driver.hpp"
#include "core/drivers/podman/config.hpp"

namespace core::drivers::podman {

std::unique_ptr<Driver> make(const Setup& setup);
/// Row::network_options. Empty for a `config` that cannot be read: the start refuses that.
NetworkOptions network_options(const boost::json::value& config);

}  // namespace core::drivers::podman
