// Podman's side of the simulated engine. The one engine of a host answers at Docker's socket and at Podman's, as where
// the first is a link to the second. A socket is Podman's if its path says so, and rootless if it is below /run/user.
#pragma once

#include <optional>

#include <boost/json/object.hpp>

#include "io-sim/engine/http.hpp"

namespace io_sim::engine {

/// It is a request of Podman's own API. Request::path is without "/libpod".
bool is_libpod(const Request& request);

/// What Podman says of itself; nothing for other requests and other sockets.
std::optional<Reply> about_podman(const Request& request);

/// The body of Podman's request to create a container, as Docker would be told.
boost::json::object configuration_of(const boost::json::object& spec);

}  // namespace io_sim::engine
