// The docker driver runs tasks as containers through Docker's HTTP API, served by Docker or Podman.
#pragma once

#include <memory>

#include "core/drivers/docker/config.hpp"
#include "core/drivers/driver.hpp"

namespace core::drivers::docker {

std::unique_ptr<Driver> make(const Setup& setup);
/// Implements Row::network_options. Returns empty options for an invalid `config`, which is rejected when the task
/// starts.
NetworkOptions network_options(const boost::json::value& config);

}  // namespace core::drivers::docker
