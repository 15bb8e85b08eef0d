#include "core/crypto/signature.hpp"

#include <openssl/bn.h>
#include <openssl/core_names.h>
#include <openssl/decoder.h>
#include <openssl/ec.h>
#include <openssl/err.h>
#include <openssl/evp.h>
#include <openssl/hmac.h>
#include <openssl/param_build.h>
#include <openssl/pem.h>
#include <openssl/rsa.h>
#include <openssl/x509.h>

#include <algorithm>
#include <array>
#include <limits>
#include <memory>

#include "core/base/base64.hpp"
#include "core/base/check.hpp"
#include "core/describe/loose_json.hpp"

namespace core::crypto {
namespace {

template <auto release>
struct Release {
  template <class T>
  void operator()(T* what) const {
    release(what);
  }
};
using Key = std::unique_ptr<EVP_PKEY, Release<EVP_PKEY_free>>;
using KeyContext = std::unique_ptr<EVP_PKEY_CTX, Release<EVP_PKEY_CTX_free>>;
using DigestContext = std::unique_ptr<EVP_MD_CTX, Release<EVP_MD_CTX_free>>;
using Number = std::unique_ptr<BIGNUM, Release<BN_free>>;

constexpr std::size_t ed25519_bytes = 32;
struct Curve {
  std::string_view algorithm;
  std::string_view jwk_name;
  const char* openssl_name;
  int bits;
};
constexpr std::array curves{Curve{"ES256", "P-256", "prime256v1", 256}, Curve{"ES384", "P-384", "secp384r1", 384},
                            Curve{"ES512", "P-521", "secp521r1", 521}};
// A DER-encoded Ed25519 key is a fixed prefix followed by the raw key (RFC 8410, sections 7 and 4). OpenSSL 3.0's
// decoders and encoders are slower than signing, so these keys are read and written without them.
constexpr std::string_view ed25519_private_head("\x30\x2e\x02\x01\x00\x30\x05\x06\x03\x2b\x65\x70\x04\x22\x04\x20", 16);
constexpr std::string_view ed25519_public_head("\x30\x2a\x30\x05\x06\x03\x2b\x65\x70\x03\x21\x00", 12);

const unsigned char* octets(std::string_view text) { return reinterpret_cast<const unsigned char*>(text.data()); }

// Returns the raw Ed25519 key that follows the prefix `head`, or null if `der` has a different prefix or size.
const unsigned char* ed25519_after(std::string_view head, std::string_view der) {
  return der.size() == head.size() + ed25519_bytes && der.starts_with(head) ? octets(der) + head.size() : nullptr;
}

// Returns "" if the key is not Ed25519.
std::string raw_public_key(const Key& key) {
  std::string raw(ed25519_bytes, '\0');
  std::size_t size = raw.size();
  if (key == nullptr ||
      EVP_PKEY_get_raw_public_key(key.get(), reinterpret_cast<unsigned char*>(raw.data()), &size) != 1)
    return "";
  return raw;
}

// In OpenSSL 3.0, detecting the key type takes longer than signing, so RSA keys are decoded with an explicit type.
Key read_rsa(std::string_view der) {
  EVP_PKEY* key = nullptr;
  const std::unique_ptr<OSSL_DECODER_CTX, Release<OSSL_DECODER_CTX_free>> decoder(
      OSSL_DECODER_CTX_new_for_pkey(&key, "DER", nullptr, "RSA", EVP_PKEY_KEYPAIR, nullptr, nullptr));
  const unsigned char* at = octets(der);
  std::size_t size = der.size();
  ERR_set_mark();  // a different key type is not an error
  if (decoder != nullptr) OSSL_DECODER_from_data(decoder.get(), &at, &size);
  ERR_pop_to_mark();
  return Key(key);
}

Key read_private(std::string_view der) {
  if (const auto* const raw = ed25519_after(ed25519_private_head, der))
    return Key(EVP_PKEY_new_raw_private_key(EVP_PKEY_ED25519, nullptr, raw, ed25519_bytes));
  if (Key rsa = read_rsa(der)) return rsa;
  const unsigned char* at = octets(der);
  return Key(d2i_AutoPrivateKey(nullptr, &at, static_cast<long>(der.size())));
}

Key read_public(std::string_view der) {
  if (const auto* const raw = ed25519_after(ed25519_public_head, der))
    return Key(EVP_PKEY_new_raw_public_key(EVP_PKEY_ED25519, nullptr, raw, ed25519_bytes));
  // OpenSSL's general decoder takes several times as long as a verification, and each returning client needs one.
  using namespace std::string_view_literals;
  constexpr auto rsa_2048_head =
      "\x30\x82\x01\x22\x30\x0d\x06\x09\x2a\x86\x48\x86\xf7\x0d\x01\x01\x01\x05\x00\x03\x82\x01\x0f\x00"sv;
  constexpr std::size_t rsa_2048_bytes = 270;
  const unsigned char* at = octets(der);
  if (der.starts_with(rsa_2048_head) && der.size() == rsa_2048_head.size() + rsa_2048_bytes) {
    at += rsa_2048_head.size();
    return Key(d2i_PublicKey(EVP_PKEY_RSA, nullptr, &at, rsa_2048_bytes));
  }
  return Key(d2i_PUBKEY(nullptr, &at, static_cast<long>(der.size())));
}

// Returns the JWT algorithm name for the key, or "" if there is none.
std::string algorithm_of(const EVP_PKEY* key) {
  switch (key == nullptr ? EVP_PKEY_NONE : EVP_PKEY_get_base_id(key)) {
    case EVP_PKEY_ED25519:
      return "EdDSA";
    case EVP_PKEY_RSA:
      return "RS256";
    case EVP_PKEY_EC:
      for (const Curve& curve : curves)
        if (EVP_PKEY_get_bits(key) == curve.bits) return std::string(curve.algorithm);
      return "";
    default:
      return "";
  }
}

std::optional<PublicKey> told(const Key& key) {
  const std::string algorithm = algorithm_of(key.get());
  if (algorithm.empty()) return std::nullopt;
  if (algorithm == "EdDSA") return PublicKey{algorithm, std::string(ed25519_public_head) + raw_public_key(key)};
  unsigned char* der = nullptr;
  const int size = i2d_PUBKEY(key.get(), &der);
  if (size <= 0) return std::nullopt;
  PublicKey out{algorithm, {reinterpret_cast<const char*>(der), static_cast<std::size_t>(size)}};
  OPENSSL_free(der);
  return out;
}

const EVP_MD* digest_of(std::string_view algorithm) {
  if (algorithm == "EdDSA") return nullptr;
  return algorithm.ends_with("384") ? EVP_sha384() : algorithm.ends_with("512") ? EVP_sha512() : EVP_sha256();
}

// Converts a JWT's ECDSA signature (two fixed-size integers) to the DER sequence that OpenSSL expects.
std::string as_sequence(std::string_view signature, const Key& key) {
  const int half = (EVP_PKEY_get_bits(key.get()) + 7) / 8;
  if (signature.size() != 2 * static_cast<std::size_t>(half)) return "";
  const std::unique_ptr<ECDSA_SIG, Release<ECDSA_SIG_free>> pair(ECDSA_SIG_new());
  ECDSA_SIG_set0(pair.get(), BN_bin2bn(octets(signature), half, nullptr),
                 BN_bin2bn(octets(signature) + half, half, nullptr));
  unsigned char* der = nullptr;
  const int size = i2d_ECDSA_SIG(pair.get(), &der);
  if (size <= 0) return "";
  std::string out(reinterpret_cast<const char*>(der), static_cast<std::size_t>(size));
  OPENSSL_free(der);
  return out;
}

std::string number_of(const Key& key, const char* name) {
  BIGNUM* found = nullptr;
  if (EVP_PKEY_get_bn_param(key.get(), name, &found) != 1) return "";
  const Number number(found);
  std::string out(static_cast<std::size_t>(BN_num_bytes(number.get())), '\0');
  BN_bn2bin(number.get(), reinterpret_cast<unsigned char*>(out.data()));
  return out;
}

Key made(const char* kind, OSSL_PARAM_BLD* fields) {
  const std::unique_ptr<OSSL_PARAM, Release<OSSL_PARAM_free>> parameters(OSSL_PARAM_BLD_to_param(fields));
  const KeyContext context(EVP_PKEY_CTX_new_from_name(nullptr, kind, nullptr));
  EVP_PKEY* out = nullptr;
  if (EVP_PKEY_fromdata_init(context.get()) != 1 ||
      EVP_PKEY_fromdata(context.get(), &out, EVP_PKEY_PUBLIC_KEY, parameters.get()) != 1)
    return nullptr;
  return Key(out);
}

}  // namespace

std::string ed25519_key(std::string_view secret) {
  check(secret.size() == ed25519_bytes, "a private Ed25519 key has 32 bytes");
  return std::string(ed25519_private_head) + std::string(secret);
}

std::optional<PublicKey> public_key(std::string_view private_key) { return told(read_private(private_key)); }

std::optional<PublicKey> public_key_of_pem(std::string_view pem) {
  if (pem.size() > static_cast<std::size_t>(std::numeric_limits<int>::max())) return std::nullopt;
  const std::unique_ptr<BIO, Release<BIO_free_all>> text(BIO_new_mem_buf(pem.data(), static_cast<int>(pem.size())));
  if (Key key(PEM_read_bio_PUBKEY(text.get(), nullptr, nullptr, nullptr)); key != nullptr) return told(key);
  const std::unique_ptr<BIO, Release<BIO_free_all>> again(BIO_new_mem_buf(pem.data(), static_cast<int>(pem.size())));
  const std::unique_ptr<X509, Release<X509_free>> certificate(
      PEM_read_bio_X509(again.get(), nullptr, nullptr, nullptr));
  if (certificate == nullptr) return std::nullopt;
  return told(Key(X509_get_pubkey(certificate.get())));
}

std::optional<SigningKey> SigningKey::read(std::string_view private_key) {
  Key key = read_private(private_key);
  auto public_part = told(key);
  if (!public_part) return std::nullopt;
  SigningKey out;
  out.key_ = std::move(key);
  out.public_ = std::move(*public_part);
  return out;
}

std::string sign(std::string_view private_key, std::string_view text) {
  const auto key = SigningKey::read(private_key);
  return key ? key->sign(text) : "";
}

std::string SigningKey::sign(std::string_view text) const {
  return public_.algorithm.starts_with("ES") ? "" : signature(public_.algorithm, text);
}

std::string SigningKey::sign_with_rsa(std::string_view algorithm, std::string_view text) const {
  const bool fits = public_.algorithm == "RS256" && algorithm.starts_with("RS") && is_known_algorithm(algorithm);
  return fits ? signature(algorithm, text) : "";
}

std::string sign_with_secret(std::string_view algorithm, std::string_view secret, std::string_view text) {
  if (algorithm != "HS256" && algorithm != "HS384" && algorithm != "HS512") return "";
  std::string out(EVP_MAX_MD_SIZE, '\0');
  unsigned int size = 0;
  HMAC(digest_of(algorithm), secret.data(), static_cast<int>(secret.size()), octets(text), text.size(),
       reinterpret_cast<unsigned char*>(out.data()), &size);
  out.resize(size);
  return out;
}

std::string SigningKey::signature(std::string_view algorithm, std::string_view text) const {
  const DigestContext context(EVP_MD_CTX_new());
  std::size_t size = 0;
  if (EVP_DigestSignInit(context.get(), nullptr, digest_of(algorithm), nullptr, key_.get()) != 1 ||
      EVP_DigestSign(context.get(), nullptr, &size, octets(text), text.size()) != 1)
    return "";
  std::string out(size, '\0');
  if (EVP_DigestSign(context.get(), reinterpret_cast<unsigned char*>(out.data()), &size, octets(text), text.size()) !=
      1)
    return "";
  out.resize(size);
  return out;
}

bool is_signature(const PublicKey& key, std::string_view text, std::string_view signature) {
  return is_signature_by(key.algorithm, key, text, signature);
}

bool is_known_algorithm(std::string_view algorithm) {
  constexpr std::array<std::string_view, 10> known{"RS256", "RS384", "RS512", "PS256", "PS384",
                                                   "PS512", "ES256", "ES384", "ES512", "EdDSA"};
  return std::ranges::find(known, algorithm) != known.end();
}

bool is_signature_by(std::string_view algorithm, const PublicKey& key, std::string_view text,
                     std::string_view signature) {
  const bool is_rsa = algorithm.starts_with("RS") || algorithm.starts_with("PS");
  if (!is_known_algorithm(algorithm) || key.algorithm != (is_rsa ? "RS256" : algorithm)) return false;
  const Key read = read_public(key.der);
  if (read == nullptr || algorithm_of(read.get()) != key.algorithm) return false;
  const std::string given = algorithm.starts_with("ES") ? as_sequence(signature, read) : std::string(signature);
  const DigestContext context(EVP_MD_CTX_new());
  EVP_PKEY_CTX* settings = nullptr;
  if (EVP_DigestVerifyInit(context.get(), &settings, digest_of(algorithm), nullptr, read.get()) != 1) return false;
  if (algorithm.starts_with("PS") && (EVP_PKEY_CTX_set_rsa_padding(settings, RSA_PKCS1_PSS_PADDING) != 1 ||
                                      EVP_PKEY_CTX_set_rsa_pss_saltlen(settings, RSA_PSS_SALTLEN_AUTO) != 1))
    return false;
  return EVP_DigestVerify(context.get(), octets(given), given.size(), octets(text), text.size()) == 1;
}

std::optional<boost::json::object> to_jwk(const PublicKey& key, std::string_view key_id) {
  const Key read = read_public(key.der);
  boost::json::object out{{"use", "sig"}, {"kid", key_id}, {"alg", key.algorithm}};
  if (key.algorithm == "EdDSA") {
    const std::string raw = raw_public_key(read);
    if (raw.empty()) return std::nullopt;
    out["kty"] = "OKP";
    out["crv"] = "Ed25519";
    out["x"] = base::to_base64url(raw);
    return out;
  }
  if (read == nullptr || key.algorithm != "RS256") return std::nullopt;
  out["kty"] = "RSA";
  out["n"] = base::to_base64url(number_of(read, OSSL_PKEY_PARAM_RSA_N));
  out["e"] = base::to_base64url(number_of(read, OSSL_PKEY_PARAM_RSA_E));
  return out;
}

std::optional<PublicKey> from_jwk(const boost::json::object& jwk) {
  const std::string kind = describe::LooseJson(jwk, "kty").text();
  const auto part = [&](std::string_view name) {
    return base::from_base64url(describe::LooseJson(jwk, name).text()).value_or("");
  };
  if (kind == "OKP" && describe::LooseJson(jwk, "crv").text() == "Ed25519") {
    const std::string raw = part("x");
    return told(Key(EVP_PKEY_new_raw_public_key(EVP_PKEY_ED25519, nullptr, octets(raw), raw.size())));
  }
  const std::unique_ptr<OSSL_PARAM_BLD, Release<OSSL_PARAM_BLD_free>> fields(OSSL_PARAM_BLD_new());
  if (kind == "RSA") {
    const std::string n = part("n");
    const std::string e = part("e");
    if (n.empty() || e.empty()) return std::nullopt;
    const Number modulus(BN_bin2bn(octets(n), static_cast<int>(n.size()), nullptr));
    const Number exponent(BN_bin2bn(octets(e), static_cast<int>(e.size()), nullptr));
    OSSL_PARAM_BLD_push_BN(fields.get(), OSSL_PKEY_PARAM_RSA_N, modulus.get());
    OSSL_PARAM_BLD_push_BN(fields.get(), OSSL_PKEY_PARAM_RSA_E, exponent.get());
    return told(made("RSA", fields.get()));
  }
  const auto* const curve = std::ranges::find(curves, describe::LooseJson(jwk, "crv").text(), &Curve::jwk_name);
  if (kind == "EC" && curve != curves.end()) {
    const std::string point = "\x04" + part("x") + part("y");
    OSSL_PARAM_BLD_push_utf8_string(fields.get(), OSSL_PKEY_PARAM_GROUP_NAME, curve->openssl_name, 0);
    OSSL_PARAM_BLD_push_octet_string(fields.get(), OSSL_PKEY_PARAM_PUB_KEY, point.data(), point.size());
    return told(made("EC", fields.get()));
  }
  return std::nullopt;
}

}  // namespace core::crypto
