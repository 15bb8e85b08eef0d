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

/// Parses a checksum written as "TYPE:HEX", such as "sha256:HEX". If the type is omitted, it is inferred from the
/// number of digits.
std::expected<Checksum, std::string> parse_checksum(std::string_view text);

/// Returns the checksum for the file with the URL path `path`. `list` is the content of a checksum file, and
/// `list_path` is that file's URL path. `list` may be the output of sha256sum, shasum or BSD md5, or a single checksum
/// without a file name.
std::expected<Checksum, std::string> find_checksum(std::string_view list, std::string_view list_path,
                                                   std::string_view path);

}  // namespace core::artifact
