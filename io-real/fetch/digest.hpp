// Checksums of files.
#pragma once

#include <expected>
#include <string>

namespace io_real::fetch {

/// Returns the digest in lowercase hex. `type` is md5, sha1, sha256 or sha512.
std::expected<std::string, std::string> digest_of(const std::string& path, const std::string& type);

}  // namespace io_real::fetch
