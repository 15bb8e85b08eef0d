#include "core/template/digest.hpp"

#include <openssl/evp.h>
#include <openssl/hmac.h>

#include <array>
#include <span>

#include "core/base/check.hpp"
#include "core/base/text.hpp"

namespace core::templates {
namespace {

const EVP_MD* find(Digest algorithm) {
  switch (algorithm) {
    case Digest::md5:
      return EVP_md5();
    case Digest::sha1:
      return EVP_sha1();
    case Digest::sha256:
      return EVP_sha256();
    case Digest::sha512:
      return EVP_sha512();
  }
  return EVP_sha256();
}

std::string hex(std::span<const unsigned char> bytes) {
  return base::hex_of_bytes(std::string(bytes.begin(), bytes.end()));
}

}  // namespace

std::string hex_digest(Digest algorithm, std::string_view text) {
  std::array<unsigned char, EVP_MAX_MD_SIZE> bytes;
  unsigned int size = 0;
  check(EVP_Digest(text.data(), text.size(), bytes.data(), &size, find(algorithm), nullptr) == 1,
        "OpenSSL has the digest");
  return hex(std::span(bytes).first(size));
}

std::string hex_hmac_sha256(std::string_view key, std::string_view message) {
  std::array<unsigned char, EVP_MAX_MD_SIZE> bytes;
  unsigned int size = 0;
  const auto* text = reinterpret_cast<const unsigned char*>(message.data());
  check(HMAC(EVP_sha256(), key.data(), static_cast<int>(key.size()), text, message.size(), bytes.data(), &size) !=
            nullptr,
        "OpenSSL has HMAC");
  return hex(std::span(bytes).first(size));
}

}  // namespace core::templates
