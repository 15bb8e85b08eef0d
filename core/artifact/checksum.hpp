// Parses an artifact's `checksum` option and published checksum files.
#pragma once

#include <expected>
#include <string>
#include <string_view>

namespace core::artifact {

struct Checksum {
  std::string type;  // md5, sha1, sha256, sha512
  std::string hex;   // lowercase
  friend bool operator==(const Checksum&, const Checksum&) = default;
};

/// Accepts "sha256:HEX" or a bare "HEX", whose length determines the type.
std::expected<Checksum, std::string> parse_checksum(std::string_view text);

/// Finds the checksum of the URL path `path` in the checksum file downloaded from `list_path`. Accepts the output of
/// sha256sum, shasum or BSD md5, or a single bare checksum.
std::expected<Checksum, std::string> find_checksum(std::string_view list, std::string_view list_path,
                                                   std::string_view path);

}  // namespace core::artifact
