// Verifies the checksum that S3 or Google Cloud Storage sends with an object.
#pragma once

#include <map>
#include <string>

namespace io_real::fetch {

struct StoreChecksum {
  std::string type;  // for digest_of(); empty if there is nothing to verify
  std::string hex;
};

/// `headers` are those of a response with the whole object, by lower-case name, with repeated ones joined by commas.
StoreChecksum store_checksum(std::map<std::string, std::string> headers);
/// Returns an error, or "".
std::string verify_object(const std::string& path, const StoreChecksum& checksum);

}  // namespace io_real::fetch
