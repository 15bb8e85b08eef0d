// docker: tasks are containers of an engine that speaks Docker's HTTP API, Docker's own or Podman's.
#pragma once

#include <memory>

#include "core/drivers/docker/config.hpp"
#include "core/drivers/driver.hpp"

namespace core::drivers::docker {

std::unique_ptr<Driver> make(const Setup& setup);
/// Row::network_options. Empty for a `config` that cannot be read: the start refuses that.
NetworkOptions network_options(const boost::json::value& config);

}  // namespace core::drivers::docker
