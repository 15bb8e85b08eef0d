#include "io-real/fetch/digest.hpp"

#include <fcntl.h>
#include <openssl/evp.h>
#include <unistd.h>

#include <boost/crc.hpp>
#include <cerrno>
#include <memory>
#include <string_view>
#include <vector>

#include "core/base/function_ref.hpp"
#include "core/base/text.hpp"
#include "io-real/host/system/fd.hpp"
#include "io-real/host/system/files.hpp"

namespace io_real::fetch {

namespace {

// Returns an error, or "".
std::string read_blocks(const std::string& path, core::base::FunctionRef<void(const char*, std::size_t)> take) {
  const host::Fd file(::open(path.c_str(), O_RDONLY | O_CLOEXEC));
  if (!file) return host::errno_text("failed to open file for checksum", errno);
  constexpr std::size_t block = 256 * 1024;
  std::vector<char> bytes(block);
  ssize_t count = 0;
  while ((count = ::read(file.get(), bytes.data(), bytes.size())) != 0) {
    if (count < 0 && errno == EINTR) continue;
    if (count < 0) return host::errno_text("failed to hash", errno);
    take(bytes.data(), static_cast<std::size_t>(count));
  }
  return "";
}

template <class Word, Word Polynomial>
std::expected<std::string, std::string> crc_of(const std::string& path) {
  boost::crc_optimal<sizeof(Word) * 8, Polynomial, ~Word{}, ~Word{}, true, true> crc;
  const std::string error =
      read_blocks(path, [&](const char* bytes, std::size_t count) { crc.process_bytes(bytes, count); });
  if (!error.empty()) return std::unexpected(error);
  std::string value;
  for (std::size_t i = sizeof(Word); i-- > 0;) value += static_cast<char>(crc.checksum() >> (8 * i));
  return core::base::hex_of_bytes(value);
}

}  // namespace

std::expected<std::string, std::string> digest_of(const std::string& path, const std::string& type) {
  if (type == "crc32") return crc_of<std::uint32_t, 0x04c11db7>(path);
  if (type == "crc32c") return crc_of<std::uint32_t, 0x1edc6f41>(path);
  if (type == "crc64nvme") return crc_of<std::uint64_t, 0xad93d23594c93659>(path);
  const std::unique_ptr<EVP_MD_CTX, decltype(&::EVP_MD_CTX_free)> digest(::EVP_MD_CTX_new(), &::EVP_MD_CTX_free);
  if (::EVP_DigestInit_ex(digest.get(), ::EVP_get_digestbyname(type.c_str()), nullptr) != 1)
    return std::unexpected("failed to hash: " + type + " is not available");
  const std::string error =
      read_blocks(path, [&](const char* bytes, std::size_t count) { ::EVP_DigestUpdate(digest.get(), bytes, count); });
  if (!error.empty()) return std::unexpected(error);
  unsigned char value[EVP_MAX_MD_SIZE];
  unsigned int size = 0;
  ::EVP_DigestFinal_ex(digest.get(), value, &size);
  return core::base::hex_of_bytes(std::string(value, value + size));
}

}  // namespace io_real::fetch
