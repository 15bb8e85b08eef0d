// Computes hashes and HMACs as hexadecimal strings.
#pragma once

#include <string>
#include <string_view>

namespace core::templates {

enum class Digest { md5, sha1, sha256, sha512 };

std::string hex_digest(Digest algorithm, std::string_view text);
std::string hex_hmac_sha256(std::string_view key, std::string_view message);

}  // namespace core::templates
