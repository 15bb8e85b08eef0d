// Certificates are DER-encoded and signed here instead of by OpenSSL, which would take the ECDSA nonce from the
// system's random source and make the output nondeterministic.
#include "core/crypto/certificate.hpp"

#include <openssl/bn.h>
#include <openssl/core_names.h>
#include <openssl/ec.h>
#include <openssl/evp.h>
#include <openssl/objects.h>
#include <openssl/x509v3.h>

#include <openssl/err.h>
#include <array>
#include <memory>

#include "core/base/base64.hpp"
#include "core/crypto/rsa_key.hpp"
#include "core/crypto/seal.hpp"

namespace core::crypto {
namespace x509 {
namespace {

struct Free {
  void operator()(BIGNUM* number) const { BN_clear_free(number); }
  void operator()(BN_CTX* scratch) const { BN_CTX_free(scratch); }
  void operator()(EC_GROUP* group) const { EC_GROUP_free(group); }
  void operator()(EC_POINT* point) const { EC_POINT_free(point); }
  void operator()(EVP_PKEY* key) const { EVP_PKEY_free(key); }
  void operator()(EVP_MD_CTX* digest) const { EVP_MD_CTX_free(digest); }
  void operator()(ASN1_TIME* time) const { ASN1_TIME_free(time); }
  void operator()(X509_NAME_ENTRY* entry) const { X509_NAME_ENTRY_free(entry); }
  void operator()(X509_STORE_CTX* context) const { X509_STORE_CTX_free(context); }
  void operator()(STACK_OF(X509) * list) const { sk_X509_pop_free(list, X509_free); }
  void operator()(X509* certificate) const { X509_free(certificate); }
};
template <class T>
using Owned = std::unique_ptr<T, Free>;

constexpr int largest_key_bits = 8192;  // signing with a larger key takes seconds

// ---- DER (X.690)

enum Tag : std::uint8_t {
  boolean_tag = 0x01,
  integer_tag = 0x02,
  bits_tag = 0x03,
  bytes_tag = 0x04,
  null_tag = 0x05,
  oid_tag = 0x06,
  utf8_tag = 0x0c,
  sequence_tag = 0x30,
  set_tag = 0x31,
  implicit_tag = 0x80,  // add the field's number to get its tag
  explicit_tag = 0xa0,
};

std::string der(int tag, std::string_view content) {
  std::string size;
  for (std::size_t left = content.size(); left > 0; left >>= 8U) size.insert(size.begin(), static_cast<char>(left));
  if (content.size() < 0x80)
    size.assign(1, static_cast<char>(content.size()));
  else
    size.insert(size.begin(), static_cast<char>(0x80U | size.size()));
  return static_cast<char>(tag) + size + std::string(content);
}
std::string sequence(std::string_view content) { return der(sequence_tag, content); }
std::string bits(const std::string& bytes) { return der(bits_tag, '\0' + bytes); }
std::string natural(std::string bytes) {
  bytes.erase(0, bytes.find_first_not_of('\0'));
  return der(integer_tag, bytes.empty() || static_cast<unsigned char>(bytes[0]) >= 0x80 ? '\0' + bytes : bytes);
}
std::string oid(int nid) {
  const ASN1_OBJECT* const object = OBJ_nid2obj(nid);
  return der(oid_tag, {reinterpret_cast<const char*>(OBJ_get0_data(object)), OBJ_length(object)});
}
std::string extension(int nid, bool is_critical, const std::string& content) {
  return sequence(oid(nid) + (is_critical ? der(boolean_tag, "\xff") : "") + der(bytes_tag, content));
}

template <class T>
std::string encoded(int (*encode)(const T*, unsigned char**), const T* object) {
  unsigned char* bytes = nullptr;
  const int size = encode(object, &bytes);
  std::string out(reinterpret_cast<const char*>(bytes), static_cast<std::size_t>(std::max(size, 0)));
  OPENSSL_free(bytes);
  return out;
}

const unsigned char* data_of(std::string_view bytes) { return reinterpret_cast<const unsigned char*>(bytes.data()); }

std::int64_t seconds_of(WallTime time) {
  return std::chrono::floor<std::chrono::seconds>(Duration{time.unix_ns}).count();
}

// Returns "" for a time after the year 9999.
std::string moment(WallTime time, std::chrono::seconds later = {}) {
  const Owned<ASN1_TIME> value(ASN1_TIME_set(nullptr, seconds_of(time) + later.count()));
  return value ? encoded<ASN1_TIME>(i2d_ASN1_TIME, value.get()) : "";
}

std::expected<std::string, std::string> subject_name(const CertificateRequest& request) {
  std::string out;
  for (const auto& [field, value] : request.subject) {
    if (value.empty()) continue;
    const Owned<X509_NAME_ENTRY> entry(X509_NAME_ENTRY_create_by_txt(nullptr, field.c_str(), MBSTRING_UTF8,
                                                                     data_of(value), static_cast<int>(value.size())));
    if (!entry) return std::unexpected(value + " is not a valid certificate subject value");
    out += der(set_tag, encoded<X509_NAME_ENTRY>(i2d_X509_NAME_ENTRY, entry.get()));
  }
  if (!request.common_name.empty())
    out += der(set_tag, sequence(oid(NID_commonName) + der(utf8_tag, request.common_name)));
  return sequence(out);
}

std::string serial_bytes(std::string_view secret) { return derive(secret, "", "serial", 16); }

// ---- PEM

std::string to_pem(const std::string& label, const std::string& bytes) {
  constexpr std::size_t line = 64;
  const std::string letters = base::to_base64(bytes);
  std::string out = "-----BEGIN " + label + "-----\n";
  for (std::size_t at = 0; at < letters.size(); at += line) out += letters.substr(at, line) + '\n';
  return out + "-----END " + label + "-----\n";
}

// Decodes the first PEM block. Returns "" if there is none.
std::string from_pem(std::string_view pem) {
  const std::size_t begin = pem.find('\n', pem.find("-----BEGIN "));
  const std::size_t end = pem.find("-----END ", begin);
  if (end == std::string_view::npos) return "";
  std::string letters(pem.substr(begin, end - begin));
  std::erase_if(letters, [](char c) { return c == '\r' || c == '\n'; });
  return base::from_base64(letters).value_or("");
}

Owned<EVP_PKEY> read_key(std::string_view pem) {
  const std::string bytes = from_pem(pem);
  const unsigned char* from = data_of(bytes);
  Owned<EVP_PKEY> key(d2i_AutoPrivateKey(nullptr, &from, static_cast<long>(bytes.size())));
  return key && EVP_PKEY_get_bits(key.get()) <= largest_key_bits ? std::move(key) : nullptr;
}

Owned<X509> read_certificate(std::string_view pem) {
  const std::string bytes = from_pem(pem);
  const unsigned char* from = data_of(bytes);
  return Owned<X509>(d2i_X509(nullptr, &from, static_cast<long>(bytes.size())));
}

Owned<STACK_OF(X509)> read_certificates(std::string_view pem) {
  constexpr int max_certificates = 32;
  Owned<STACK_OF(X509)> out(sk_X509_new_null());
  while (sk_X509_num(out.get()) < max_certificates) {
    Owned<X509> next = read_certificate(pem);
    if (!next) break;
    sk_X509_push(out.get(), next.release());
    pem.remove_prefix(pem.find("-----END ") + 1);
  }
  return out;
}

// ---- elliptic curves

std::string bytes_of(const BIGNUM* number, int size) {
  std::string out(static_cast<std::size_t>(size), '\0');
  BN_bn2binpad(number, reinterpret_cast<unsigned char*>(out.data()), size);
  return out;
}

class Curve {
 public:
  explicit Curve(int nid) : group_(EC_GROUP_new_by_curve_name(nid)) {}
  bool exists() const { return group_ != nullptr; }
  int size() const { return BN_num_bytes(order()); }

  // Derives a number below the curve's order from the secret. Eight extra bytes make the modulo bias negligible.
  Owned<BIGNUM> scalar(std::string_view secret, std::string_view salt) const {
    Owned<BIGNUM> out = number(derive(secret, salt, "scalar", static_cast<std::size_t>(size()) + 8));
    BN_mod(out.get(), out.get(), order(), scratch_.get());
    return out;
  }

  // Multiplies the curve's generator by `factor`. Returns the point in uncompressed form: 0x04 followed by both
  // coordinates.
  std::string point(const BIGNUM* factor) const {
    const Owned<EC_POINT> product(EC_POINT_new(group_.get()));
    EC_POINT_mul(group_.get(), product.get(), factor, nullptr, nullptr, scratch_.get());
    std::array<unsigned char, 200> out{};
    const std::size_t length = EC_POINT_point2oct(group_.get(), product.get(), POINT_CONVERSION_UNCOMPRESSED,
                                                  out.data(), out.size(), scratch_.get());
    return {reinterpret_cast<const char*>(out.data()), length};
  }

  // ECDSA with SHA-256 (SEC 1, 4.1.3). The nonce is derived from the key and the message, so it is never reused for a
  // different message.
  std::string sign(const BIGNUM* key, std::string_view message) const {
    const std::string digest = sha256(message);
    const Owned<BIGNUM> nonce = scalar(bytes_of(key, size()), digest);
    BN_set_flags(nonce.get(), BN_FLG_CONSTTIME);
    const std::string coordinates = point(nonce.get());
    const Owned<BIGNUM> r = number(coordinates.substr(1, coordinates.size() / 2));
    const Owned<BIGNUM> s(BN_new());
    const Owned<BIGNUM> inverse(BN_mod_inverse(nullptr, nonce.get(), order(), scratch_.get()));
    BN_mod(r.get(), r.get(), order(), scratch_.get());
    BN_mod_mul(s.get(), r.get(), key, order(), scratch_.get());
    BN_mod_add(s.get(), s.get(), number(digest).get(), order(), scratch_.get());
    BN_mod_mul(s.get(), s.get(), inverse.get(), order(), scratch_.get());
    return sequence(natural(bytes_of(r.get(), size())) + natural(bytes_of(s.get(), size())));
  }

 private:
  static Owned<BIGNUM> number(std::string_view bytes) {
    return Owned<BIGNUM>(BN_bin2bn(data_of(bytes), static_cast<int>(bytes.size()), nullptr));
  }
  const BIGNUM* order() const { return EC_GROUP_get0_order(group_.get()); }

  Owned<EC_GROUP> group_;
  Owned<BN_CTX> scratch_{BN_CTX_new()};
};

// ---- signatures

// Returns the DER identifier of the key's signature algorithm, or "" for an unsupported key type.
std::string algorithm_of(const EVP_PKEY* key) {
  if (EVP_PKEY_is_a(key, "RSA") == 1) return sequence(oid(NID_sha256WithRSAEncryption) + der(null_tag, ""));
  if (EVP_PKEY_is_a(key, "EC") == 1) return sequence(oid(NID_ecdsa_with_SHA256));
  return EVP_PKEY_is_a(key, "ED25519") == 1 ? sequence(oid(NID_ED25519)) : "";
}

// Signs `message` with `key`. Returns "" on failure.
std::string signature_of(EVP_PKEY* key, std::string_view message) {
  if (EVP_PKEY_is_a(key, "EC") == 1) {
    std::array<char, 64> name{};
    BIGNUM* scalar = nullptr;
    EVP_PKEY_get_group_name(key, name.data(), name.size(), nullptr);
    EVP_PKEY_get_bn_param(key, OSSL_PKEY_PARAM_PRIV_KEY, &scalar);
    const Owned<BIGNUM> own(scalar);
    const Curve curve(OBJ_sn2nid(name.data()));
    return own && curve.exists() && curve.size() >= 32 ? curve.sign(own.get(), message) : "";
  }
  const Owned<EVP_MD_CTX> digest(EVP_MD_CTX_new());
  std::string out(static_cast<std::size_t>(EVP_PKEY_get_size(key)), '\0');
  std::size_t size = out.size();
  if (EVP_DigestSignInit(digest.get(), nullptr, EVP_PKEY_is_a(key, "RSA") == 1 ? EVP_sha256() : nullptr, nullptr,
                         key) != 1 ||
      EVP_DigestSign(digest.get(), reinterpret_cast<unsigned char*>(out.data()), &size, data_of(message),
                     message.size()) != 1)
    return "";
  out.resize(size);
  return out;
}

std::string extensions_of(const CertificateRequest& request, const std::string& public_key, X509* signer) {
  constexpr std::size_t key_id_size = 20;
  constexpr int dns_name = 2, ip_address = 7;
  // The key usage value has two bytes. The first is the number of unused bits. The second sets digitalSignature,
  // keyEncipherment and, for a CA, keyCertSign.
  std::string out = extension(NID_key_usage, true, der(bits_tag, request.is_authority ? "\x02\xa4" : "\x05\xa0"));
  if (request.is_authority && request.is_for_agents)  // cRLSign instead of keyEncipherment
    out = extension(NID_key_usage, true, der(bits_tag, "\x01\x86"));
  else
    out += extension(NID_ext_key_usage, false, sequence(oid(NID_server_auth) + oid(NID_client_auth)));
  out += extension(NID_basic_constraints, true, sequence(request.is_authority ? der(boolean_tag, "\xff") : ""));
  if (request.is_authority || request.is_for_agents)
    out += extension(NID_subject_key_identifier, false, der(bytes_tag, sha256(public_key).substr(0, key_id_size)));
  if (const ASN1_OCTET_STRING* const id = signer == nullptr ? nullptr : X509_get0_subject_key_id(signer))
    out += extension(NID_authority_key_identifier, false,
                     sequence(der(implicit_tag, {reinterpret_cast<const char*>(ASN1_STRING_get0_data(id)),
                                                 static_cast<std::size_t>(ASN1_STRING_length(id))})));
  std::string domains;
  for (const std::string& domain : request.permitted_domains) domains += sequence(der(implicit_tag + dns_name, domain));
  if (!domains.empty()) out += extension(NID_name_constraints, true, sequence(der(explicit_tag, domains)));
  std::string names;
  for (const std::string& name : request.dns_names) names += der(implicit_tag + dns_name, name);
  for (const std::string& address : request.ip_addresses) names += der(implicit_tag + ip_address, address);
  if (!names.empty()) out += extension(NID_subject_alt_name, request.common_name.empty(), sequence(names));
  return der(explicit_tag + 3, sequence(out));
}

}  // namespace
}  // namespace x509

std::string generate_key(KeyKind kind, std::string_view secret) {
  using namespace x509;
  if (kind == KeyKind::ed25519)
    return to_pem("PRIVATE KEY",
                  sequence(natural("") + sequence(oid(NID_ED25519)) + der(bytes_tag, der(bytes_tag, secret))));
  if (kind != KeyKind::ecdsa)
    return to_pem("RSA PRIVATE KEY", rsa_key(secret, kind == KeyKind::rsa_4096 ? 4096 : 2048));
  const Curve curve(NID_X9_62_prime256v1);
  const Owned<BIGNUM> key = curve.scalar(secret, "key");
  return to_pem("EC PRIVATE KEY", sequence(natural("\x01") + der(bytes_tag, bytes_of(key.get(), curve.size())) +
                                           der(explicit_tag, oid(NID_X9_62_prime256v1)) +
                                           der(explicit_tag + 1, bits(curve.point(key.get())))));
}

bool is_private_key(std::string_view pem) { return x509::read_key(pem) != nullptr; }
bool is_certificate(std::string_view pem) { return x509::read_certificate(pem) != nullptr; }

std::expected<std::string, std::string> issue_certificate(const CertificateRequest& request) {
  using namespace x509;
  const bool signs_itself = request.signer_certificate.empty() && request.signer_key.empty();
  const Owned<EVP_PKEY> key = request.public_key.empty() ? read_key(request.key) : nullptr;
  const Owned<EVP_PKEY> signer_key = read_key(signs_itself ? request.key : request.signer_key);
  const Owned<X509> signer = signs_itself ? nullptr : read_certificate(request.signer_certificate);
  if ((!key && request.public_key.empty()) || !signer_key)
    return std::unexpected("parsing private key: not a PEM-encoded private key");
  if (!signs_itself && !signer) return std::unexpected("unable to decode certificate");
  if (signer && X509_check_private_key(signer.get(), signer_key.get()) != 1)
    return std::unexpected("error creating certificate: the key of the CA does not match its certificate");
  const auto name = subject_name(request);
  if (!name) return std::unexpected(name.error());
  const std::string& subject = *name;
  const std::string end = moment(request.not_after, request.extra_days);
  if (end.empty()) return std::unexpected("the certificate's validity period is too long");
  const std::string issuer = signer ? encoded<X509_NAME>(i2d_X509_NAME, X509_get_subject_name(signer.get())) : subject;
  const std::string public_key = key ? encoded<EVP_PKEY>(i2d_PUBKEY, key.get()) : request.public_key;
  const std::string algorithm = algorithm_of(signer_key.get());
  const std::string body = sequence(der(explicit_tag, natural("\x02")) + natural(serial_bytes(request.secret)) +
                                    algorithm + issuer + sequence(moment(request.not_before) + end) + subject +
                                    public_key + extensions_of(request, public_key, signer.get()));
  const std::string signature = algorithm.empty() ? "" : signature_of(signer_key.get(), body);
  if (signature.empty())
    return std::unexpected("error creating certificate: only RSA, ECDSA and Ed25519 keys can sign");
  return to_pem("CERTIFICATE", sequence(body + algorithm + bits(signature)));
}

std::string serial_number(std::string_view secret) {
  const std::string bytes = x509::serial_bytes(secret);
  const x509::Owned<BIGNUM> number(BN_bin2bn(x509::data_of(bytes), static_cast<int>(bytes.size()), nullptr));
  char* const text = BN_bn2dec(number.get());
  std::string out(text);
  OPENSSL_free(text);
  return out;
}

std::optional<Subject> subject_of(std::string_view pem) {
  const auto certificate = x509::read_certificate(pem);
  ERR_clear_error();
  if (!certificate) return std::nullopt;
  const auto field = [&](int nid) {
    std::array<char, 256> text{};
    X509_NAME_get_text_by_NID(X509_get_subject_name(certificate.get()), nid, text.data(), text.size());
    return std::string(text.data());
  };
  return Subject{x509::encoded<X509_PUBKEY>(i2d_X509_PUBKEY, X509_get_X509_PUBKEY(certificate.get())),
                 field(NID_commonName), field(NID_organizationalUnitName), field(NID_organizationName)};
}

std::vector<std::string> ip_addresses_of(std::string_view pem) {
  const auto certificate = x509::read_certificate(pem);
  const std::unique_ptr<GENERAL_NAMES, decltype(&GENERAL_NAMES_free)> names(
      certificate
          ? static_cast<GENERAL_NAMES*>(X509_get_ext_d2i(certificate.get(), NID_subject_alt_name, nullptr, nullptr))
          : nullptr,
      GENERAL_NAMES_free);
  ERR_clear_error();
  std::vector<std::string> out;
  for (int at = 0; names && at < sk_GENERAL_NAME_num(names.get()); ++at) {
    int type = 0;
    const auto* const value =
        static_cast<ASN1_STRING*>(GENERAL_NAME_get0_value(sk_GENERAL_NAME_value(names.get(), at), &type));
    if (type != GEN_IPADD) continue;
    const unsigned char* const bytes = ASN1_STRING_get0_data(value);
    out.emplace_back(bytes, bytes + ASN1_STRING_length(value));
  }
  return out;
}

bool is_self_signed(std::string_view pem) {
  const auto certificate = x509::read_certificate(pem);
  EVP_PKEY* const key = certificate ? X509_get0_pubkey(certificate.get()) : nullptr;
  const bool is_signed = key != nullptr && X509_verify(certificate.get(), key) == 1;
  ERR_clear_error();
  return is_signed;
}

std::string chain_problem(std::string_view chain, std::string_view authorities, WallTime at) {
  const auto shown = x509::read_certificates(chain);
  const auto trusted = x509::read_certificates(authorities);
  const x509::Owned<X509_STORE_CTX> context(X509_STORE_CTX_new());
  if (sk_X509_num(shown.get()) < 1 ||
      X509_STORE_CTX_init(context.get(), nullptr, sk_X509_value(shown.get(), 0), shown.get()) != 1)
    return "there is no certificate";
  X509_STORE_CTX_set0_trusted_stack(context.get(), trusted.get());
  if (at.is_set())
    X509_STORE_CTX_set_time(context.get(), 0, x509::seconds_of(at));
  else
    X509_STORE_CTX_set_flags(context.get(), X509_V_FLAG_NO_CHECK_TIME);
  const bool is_valid = X509_verify_cert(context.get()) == 1;
  ERR_clear_error();
  return is_valid ? "" : X509_verify_cert_error_string(X509_STORE_CTX_get_error(context.get()));
}

}  // namespace core::crypto
