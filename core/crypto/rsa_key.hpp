// Derives RSA keys from a secret: the same 32 bytes always give the same key. Takes 100 ms or more.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>

namespace core::crypto {

/// Returns a DER-encoded private key. `bits` must be 2048 or 4096.
std::string rsa_key(std::string_view secret, std::size_t bits = 2048);

}  // namespace core::crypto
