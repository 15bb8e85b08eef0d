// Reads until when the CA of a certificate is valid.
#pragma once

#include <string>

#include "core/base/time.hpp"

namespace io_real::net {

/// Returns the latest expiry among the CAs in `ca_file` that have issued the chain in `cert_file`. During a rotation,
/// the file has several CAs. Returns an unset time if there is none.
core::WallTime authority_end(const std::string& ca_file, const std::string& cert_file);

}  // namespace io_real::net
