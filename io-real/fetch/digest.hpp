// Checksums of files.
#pragma once

#include <expected>
#include <string>

namespace io_real::fetch {

/// Returns the digest in lowercase hex. `type` is md5, sha1, sha256, sha512, crc32, crc32c or crc64nvme.
std::expected<std::string, std::string> digest_of(const std::string& path, const std::string& type);

}  // namespace io_real::fetch
