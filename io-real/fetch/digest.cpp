#include "io-real/fetch/digest.hpp"

#include <fcntl.h>
#include <openssl/evp.h>
#include <unistd.h>

#include <cerrno>
#include <memory>
#include <string_view>
#include <vector>

#include "io-real/host/system/fd.hpp"
#include "io-real/host/system/files.hpp"

namespace io_real::fetch {

std::expected<std::string, std::string> digest_of(const std::string& path, const std::string& type) {
  const host::Fd file(::open(path.c_str(), O_RDONLY | O_CLOEXEC));
  if (!file) return std::unexpected(host::errno_text("failed to open file for checksum", errno));
  const std::unique_ptr<EVP_MD_CTX, decltype(&::EVP_MD_CTX_free)> digest(::EVP_MD_CTX_new(), &::EVP_MD_CTX_free);
  if (::EVP_DigestInit_ex(digest.get(), ::EVP_get_digestbyname(type.c_str()), nullptr) != 1)
    return std::unexpected("failed to hash: " + type + " is not available");
  constexpr std::size_t block = 256 * 1024;
  std::vector<char> bytes(block);
  ssize_t count = 0;
  while ((count = ::read(file.get(), bytes.data(), bytes.size())) != 0) {
    if (count < 0 && errno == EINTR) continue;
    if (count < 0) return std::unexpected(host::errno_text("failed to hash", errno));
    ::EVP_DigestUpdate(digest.get(), bytes.data(), static_cast<std::size_t>(count));
  }
  unsigned char value[EVP_MAX_MD_SIZE];
  unsigned int size = 0;
  ::EVP_DigestFinal_ex(digest.get(), value, &size);
  constexpr std::string_view digits = "0123456789abcdef";
  std::string text;
  for (unsigned int i = 0; i < size; ++i) text += {digits[value[i] >> 4], digits[value[i] & 15]};
  return text;
}

}  // namespace io_real::fetch
