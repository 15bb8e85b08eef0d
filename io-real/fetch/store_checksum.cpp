#include "io-real/fetch/store_checksum.hpp"

#include "core/base/base64.hpp"
#include "core/base/text.hpp"
#include "io-real/fetch/digest.hpp"

namespace io_real::fetch {

StoreChecksum store_checksum(std::map<std::string, std::string> headers) {
  // These checksums cover other bytes: the checksums of an upload's parts, or what the server has decompressed.
  if (headers["x-amz-checksum-type"] == "COMPOSITE" ||
      (headers["x-goog-stored-content-encoding"] == "gzip" && headers["content-encoding"] != "gzip"))
    return {};
  const auto of_google = core::base::split<std::string>(headers["x-goog-hash"], ", ");
  for (const std::string type : {"sha256", "sha512", "sha1", "md5", "crc32", "crc32c", "crc64nvme"}) {
    std::string value = headers["x-amz-checksum-" + type];
    for (const std::string& one : of_google)
      if (one.starts_with(type + '=')) value = one.substr(type.size() + 1);
    if (const auto bytes = core::base::from_base64(value); bytes && !value.empty() && !value.contains('-'))
      return {type, core::base::hex_of_bytes(*bytes)};
  }
  return {};
}

std::string verify_object(const std::string& path, const StoreChecksum& checksum) {
  if (checksum.type.empty()) return "";
  const auto found = digest_of(path, checksum.type);
  if (!found) return found.error();
  if (*found == checksum.hex) return "";
  return "the object is damaged: its " + checksum.type + " checksum is " + *found + ", but the store's is " +
         checksum.hex;
}

}  // namespace io_real::fetch
