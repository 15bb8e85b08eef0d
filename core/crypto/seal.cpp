#include "core/crypto/seal.hpp"

#include <openssl/evp.h>
#include <openssl/hmac.h>

#include <array>
#include <memory>

#include "core/base/check.hpp"

namespace core::crypto {
namespace {

struct FreeCipher {
  void operator()(EVP_CIPHER_CTX* context) const { EVP_CIPHER_CTX_free(context); }
};
using CipherContext = std::unique_ptr<EVP_CIPHER_CTX, FreeCipher>;

const unsigned char* bytes_of(std::string_view text) { return reinterpret_cast<const unsigned char*>(text.data()); }
unsigned char* bytes_of(std::string& text) { return reinterpret_cast<unsigned char*>(text.data()); }
int size_of(std::string_view text) { return static_cast<int>(text.size()); }

const EVP_CIPHER* wrapping_cipher(std::size_t size) {
  switch (size) {
    case 16:
      return EVP_aes_128_wrap_pad();
    case 24:
      return EVP_aes_192_wrap_pad();
    case key_bytes:
      return EVP_aes_256_wrap_pad();
    default:
      return nullptr;
  }
}

// Wraps `text` if `encrypts` is 1, and unwraps it otherwise. Returns nullopt on failure.
std::optional<std::string> wrapped(std::string_view wrapping_key, std::string_view text, int encrypts) {
  const EVP_CIPHER* const cipher = wrapping_cipher(wrapping_key.size());
  if (cipher == nullptr || text.empty()) return std::nullopt;
  const CipherContext context(EVP_CIPHER_CTX_new());
  EVP_CIPHER_CTX_set_flags(context.get(), EVP_CIPHER_CTX_FLAG_WRAP_ALLOW);
  if (EVP_CipherInit_ex(context.get(), cipher, nullptr, bytes_of(wrapping_key), nullptr, encrypts) != 1)
    return std::nullopt;
  std::string out(text.size() + 2 * tag_bytes, '\0');
  int size = 0;
  int rest = 0;
  if (EVP_CipherUpdate(context.get(), bytes_of(out), &size, bytes_of(text), size_of(text)) != 1 ||
      EVP_CipherFinal_ex(context.get(), bytes_of(out) + size, &rest) != 1)
    return std::nullopt;
  out.resize(static_cast<std::size_t>(size) + static_cast<std::size_t>(rest));
  return out;
}

}  // namespace

std::string seal(std::string_view key, std::string_view nonce, std::string_view text, std::string_view context) {
  check(key.size() == key_bytes && nonce.size() == nonce_bytes, "AES-256-GCM needs a 32-byte key and a 12-byte nonce");
  const CipherContext cipher(EVP_CIPHER_CTX_new());
  std::string out(nonce);
  out.resize(nonce_bytes + text.size() + tag_bytes);
  unsigned char* const body = bytes_of(out) + nonce_bytes;
  int size = 0;
  const bool done = EVP_EncryptInit_ex(cipher.get(), EVP_aes_256_gcm(), nullptr, bytes_of(key), bytes_of(nonce)) == 1 &&
                    EVP_EncryptUpdate(cipher.get(), nullptr, &size, bytes_of(context), size_of(context)) == 1 &&
                    EVP_EncryptUpdate(cipher.get(), body, &size, bytes_of(text), size_of(text)) == 1 &&
                    EVP_EncryptFinal_ex(cipher.get(), body + text.size(), &size) == 1 &&
                    EVP_CIPHER_CTX_ctrl(cipher.get(), EVP_CTRL_GCM_GET_TAG, tag_bytes, body + text.size()) == 1;
  check(done, "AES-256-GCM encryption succeeds");
  return out;
}

std::optional<std::string> open(std::string_view key, std::string_view sealed, std::string_view context) {
  if (key.size() != key_bytes || sealed.size() < nonce_bytes + tag_bytes) return std::nullopt;
  const std::string_view body = sealed.substr(nonce_bytes, sealed.size() - nonce_bytes - tag_bytes);
  std::string tag(sealed.substr(sealed.size() - tag_bytes));
  const CipherContext cipher(EVP_CIPHER_CTX_new());
  std::string out(body.size(), '\0');
  int size = 0;
  const bool done =
      EVP_DecryptInit_ex(cipher.get(), EVP_aes_256_gcm(), nullptr, bytes_of(key), bytes_of(sealed)) == 1 &&
      EVP_DecryptUpdate(cipher.get(), nullptr, &size, bytes_of(context), size_of(context)) == 1 &&
      EVP_DecryptUpdate(cipher.get(), bytes_of(out), &size, bytes_of(body), size_of(body)) == 1 &&
      EVP_CIPHER_CTX_ctrl(cipher.get(), EVP_CTRL_GCM_SET_TAG, tag_bytes, tag.data()) == 1 &&
      EVP_DecryptFinal_ex(cipher.get(), bytes_of(out) + out.size(), &size) == 1;
  if (!done) return std::nullopt;
  return out;
}

std::string wrap_key(std::string_view wrapping_key, std::string_view key) {
  auto out = wrapped(wrapping_key, key, 1);
  check(out.has_value(), "AES key wrapping succeeds");
  return std::move(*out);
}

std::optional<std::string> unwrap_key(std::string_view wrapping_key, std::string_view text) {
  return wrapped(wrapping_key, text, 0);
}

std::string sha256(std::string_view text) {
  std::string out(32, '\0');
  check(EVP_Digest(text.data(), text.size(), bytes_of(out), nullptr, EVP_sha256(), nullptr) == 1,
        "computing SHA-256 succeeds");
  return out;
}

std::string hmac_sha256(std::string_view key, std::string_view text) {
  std::array<unsigned char, EVP_MAX_MD_SIZE> out;
  unsigned int size = 0;
  check(HMAC(EVP_sha256(), key.data(), size_of(key), bytes_of(text), text.size(), out.data(), &size) != nullptr,
        "computing the HMAC succeeds");
  return {reinterpret_cast<const char*>(out.data()), size};
}

std::string derive(std::string_view secret, std::string_view salt, std::string_view label, std::size_t size) {
  constexpr std::size_t hash_bytes = 32;
  check(size <= 255 * hash_bytes, "HKDF output is at most 255 hash lengths");
  const std::string pseudo_random_key = hmac_sha256(salt.empty() ? std::string(hash_bytes, '\0') : salt, secret);
  std::string out;
  std::string block;
  for (char count = 1; out.size() < size; ++count) {
    block = hmac_sha256(pseudo_random_key, block.append(label) + count);
    out += block;
  }
  out.resize(size);
  return out;
}

}  // namespace core::crypto
