// Reads the private keys and certificates that operators supply in PEM form.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "core/crypto/signature.hpp"

namespace core::crypto {

/// These functions read the first block of their kind. Line breaks are optional, so a block may be pasted as one line.
/// An encrypted key is not read.
std::optional<SigningKey> private_key_of_pem(std::string_view pem);

struct Certificate {
  std::int64_t not_before = 0;  // Unix seconds
  std::int64_t not_after = 0;
  std::string sha1;  // digests of the DER form
  std::string sha256;
};
std::optional<Certificate> certificate_of_pem(std::string_view pem);

}  // namespace core::crypto
