// The Podman API of the simulated engine. A host's single engine serves both the Docker and the Podman socket, as if
// one were a symlink to the other. The socket path selects Podman, and a path below /run/user selects rootless mode.
#pragma once

#include <optional>

#include <boost/json/object.hpp>

#include "io-sim/engine/http.hpp"

namespace io_sim::engine {

/// Whether the request uses the libpod API. Request::path omits the "/libpod" prefix.
bool is_libpod(const Request& request);

/// Answers Podman's version and info requests. Returns nullopt for other requests and sockets.
std::optional<Reply> about_podman(const Request& request);

/// Converts the body of a Podman create request to Docker's format.
boost::json::object configuration_of(const boost::json::object& spec);

}  // namespace io_sim::engine
