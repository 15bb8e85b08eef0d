// The Podman API of the simulated engine. One engine per host serves both the Docker socket and the Podman socket. The
// socket path determines whether the engine identifies itself as Podman. A path under /run/user selects rootless mode.
#pragma once

#include <optional>

#include <boost/json/object.hpp>

#include "io-sim/engine/http.hpp"

namespace io_sim::engine {

/// Whether the request uses the libpod API. Request::path omits the "/libpod" prefix.
bool is_libpod(const Request& request);

/// Answers Podman's version and info requests. Returns nullopt for other requests and sockets.
std::optional<Reply> about_podman(const Request& request);
/// Whether the request came through a Podman socket.
bool is_for_podman(const Request& request);

/// Converts the body of a Podman create request to Docker's format.
boost::json::object configuration_of(const boost::json::object& spec);

}  // namespace io_sim::engine
