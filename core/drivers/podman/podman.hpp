// The podman driver runs tasks as containers in one or more Podman services, rootful or rootless.
#pragma once

#include <memory>

#include "core/drivers/driver.hpp"
#include "core/drivers/podman/config.hpp"

namespace core::drivers::podman {

std::unique_ptr<Driver> make(const Setup& setup);
/// Implements Row::network_options. Returns empty options for an invalid `config`, which is rejected when the task
/// starts.
NetworkOptions network_options(const boost::json::value& config);

}  // namespace core::drivers::podman
