// `rsadecrypt` decrypts RSA ciphertext, such as the password of a new Windows machine.
#include <array>
#include <memory>

#include <openssl/evp.h>
#include <openssl/params.h>
#include <openssl/pem.h>
#include <openssl/rsa.h>

#include "core/base/base64.hpp"
#include "core/hcl/function.hpp"
#include "core/hcl/utf8.hpp"

namespace core::hcl {
namespace {

constexpr std::uint64_t steps_a_decryption = 1 << 16;  // one decryption takes about a millisecond

// Prevents OpenSSL from prompting for a key password on the terminal.
int no_password(char*, int, int, void*) { return 0; }

CallResult rsa_decrypt(Arguments arguments, Budget& budget) {
  if (!budget.spend(steps_a_decryption)) return too_much();
  const auto cipher = base::from_base64(arguments[0].as_string());
  if (!cipher) return call_error("cipher text must be base64-encoded", 0);
  const std::string& pem = arguments[1].as_string();
  const std::unique_ptr<BIO, decltype(&BIO_free)> text(BIO_new_mem_buf(pem.data(), static_cast<int>(pem.size())),
                                                       &BIO_free);
  const std::unique_ptr<EVP_PKEY, decltype(&EVP_PKEY_free)> key(
      PEM_read_bio_PrivateKey(text.get(), nullptr, &no_password, nullptr), &EVP_PKEY_free);
  if (!key) return call_error("failed to parse key: expected an unencrypted private key in PEM format", 1);
  const std::unique_ptr<EVP_PKEY_CTX, decltype(&EVP_PKEY_CTX_free)> context(EVP_PKEY_CTX_new(key.get(), nullptr),
                                                                            &EVP_PKEY_CTX_free);
  const auto* bytes = reinterpret_cast<const unsigned char*>(cipher->data());
  std::size_t length = 0;
  // Disable implicit rejection, which makes OpenSSL 3.2 return random bytes instead of an error for bad padding. Older
  // versions ignore the setting. Implicit rejection guards against padding oracle attacks, which do not matter here
  // because the job file has both the key and the ciphertext.
  unsigned implicit_rejection = 0;
  const std::array settings{OSSL_PARAM_construct_uint("implicit-rejection", &implicit_rejection),
                            OSSL_PARAM_construct_end()};
  if (!context || EVP_PKEY_decrypt_init(context.get()) != 1 ||
      EVP_PKEY_CTX_set_rsa_padding(context.get(), RSA_PKCS1_PADDING) != 1 ||
      EVP_PKEY_CTX_set_params(context.get(), settings.data()) != 1 ||
      EVP_PKEY_decrypt(context.get(), nullptr, &length, bytes, cipher->size()) != 1)
    return call_error("the key cannot be used for decryption", 1);
  std::string out(length, '\0');
  if (EVP_PKEY_decrypt(context.get(), reinterpret_cast<unsigned char*>(out.data()), &length, bytes, cipher->size()) !=
      1)
    return call_error("decryption error", 0);
  out.resize(length);
  if (find_invalid_utf8(out)) return call_error("the decrypted text is not valid UTF-8", 0);
  return Value(std::move(out));
}

}  // namespace

void add_rsa_functions(Functions& out) {
  out["rsadecrypt"] = {{{"ciphertext", ParameterKind::string}, {"privatekey", ParameterKind::string}}, {}, rsa_decrypt};
}

}  // namespace core::hcl
