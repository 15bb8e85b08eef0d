// Finds out which agent is at an address. It blocks for at most a few seconds.
#pragma once

#include <string>

#include "core/base/address.hpp"

namespace io_real::net::http {

/// Returns the certificates, in PEM, of the HTTPS server there, or "". They are not verified, but the handshake has
/// proved that the server has the key of the first.
std::string peer_chain(const core::Address& address);

}  // namespace io_real::net::http
