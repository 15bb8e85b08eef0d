#include "agent/cli/setup/certificates.hpp"

#include <arpa/inet.h>
#include <openssl/bio.h>
#include <openssl/bn.h>
#include <openssl/ec.h>
#include <openssl/err.h>
#include <openssl/evp.h>
#include <openssl/pem.h>
#include <openssl/x509.h>
#include <openssl/x509v3.h>

#include <array>
#include <ctime>
#include <memory>

#include <fmt/format.h>
#include <fmt/ranges.h>

namespace agent::cli {
namespace {

template <auto free>
struct Free {
  template <class T>
  void operator()(T* what) const {
    free(what);
  }
};
using Certificate = std::unique_ptr<X509, Free<::X509_free>>;
using Key = std::unique_ptr<EVP_PKEY, Free<::EVP_PKEY_free>>;
using Number = std::unique_ptr<BIGNUM, Free<::BN_free>>;
using Bytes = std::unique_ptr<BIO, Free<::BIO_free>>;

constexpr int serial_bits = 127;  // leaves the sign bit clear
constexpr std::int64_t seconds_a_day = 24 * 60 * 60;

std::string openssl_error() {
  const char* const reason = ::ERR_reason_error_string(::ERR_get_error());
  ::ERR_clear_error();
  return reason == nullptr ? "OpenSSL failed" : reason;
}

std::string decimal(const ASN1_INTEGER* number) {
  const Number big(::ASN1_INTEGER_to_BN(number, nullptr));
  char* const text = ::BN_bn2dec(big.get());
  std::string out(text);
  ::OPENSSL_free(text);
  return out;
}

std::string text_of(const ASN1_STRING* text) {
  unsigned char* utf8 = nullptr;
  const int size = ::ASN1_STRING_to_UTF8(&utf8, text);
  if (size < 0) return {};
  std::string out(reinterpret_cast<const char*>(utf8), static_cast<std::size_t>(size));
  ::OPENSSL_free(utf8);
  return out;
}

template <class Write>
std::string to_pem(Write write) {
  const Bytes out(::BIO_new(::BIO_s_mem()));
  write(out.get());
  char* begin = nullptr;
  const long size = BIO_get_mem_data(out.get(), &begin);
  return {begin, static_cast<std::size_t>(size)};
}

Bytes from_text(std::string_view text) { return Bytes(::BIO_new_mem_buf(text.data(), static_cast<int>(text.size()))); }

std::expected<Certificate, std::string> certificate_of(std::string_view pem) {
  const auto begin = pem.find("-----BEGIN ");
  if (begin == std::string_view::npos) return std::unexpected("no PEM-encoded data found");
  if (!pem.substr(begin).starts_with("-----BEGIN CERTIFICATE-----"))
    return std::unexpected("first PEM-block should be CERTIFICATE type");
  Certificate out(::PEM_read_bio_X509(from_text(pem).get(), nullptr, nullptr, nullptr));
  if (!out) return std::unexpected("x509: malformed certificate: " + openssl_error());
  return out;
}

bool extend(X509* certificate, X509* issuer, int what, const std::string& value) {
  X509V3_CTX context;
  X509V3_set_ctx_nodb(&context);
  ::X509V3_set_ctx(&context, issuer, certificate, nullptr, nullptr, 0);
  X509_EXTENSION* const extension = ::X509V3_EXT_conf_nid(nullptr, &context, what, value.c_str());
  if (extension == nullptr) return false;
  const bool added = ::X509_add_ext(certificate, extension, -1) == 1;
  ::X509_EXTENSION_free(extension);
  return added;
}

struct Unsigned {
  Certificate certificate;
  Key key;
};

std::expected<Unsigned, std::string> begin_certificate(std::int64_t days) {
  Unsigned out{Certificate(::X509_new()), Key(::EVP_EC_gen("P-256"))};
  const Number serial(::BN_new());
  if (!out.certificate || !out.key || !serial) return std::unexpected(openssl_error());
  ::BN_rand(serial.get(), serial_bits, BN_RAND_TOP_ANY, BN_RAND_BOTTOM_ANY);
  ::BN_to_ASN1_INTEGER(serial.get(), ::X509_get_serialNumber(out.certificate.get()));
  ::X509_set_version(out.certificate.get(), X509_VERSION_3);
  const std::time_t now = std::time(nullptr);
  ::ASN1_TIME_set(::X509_getm_notBefore(out.certificate.get()), now);
  if (::ASN1_TIME_set(::X509_getm_notAfter(out.certificate.get()), now + days * seconds_a_day) == nullptr)
    return std::unexpected("the certificate's validity period is too long");
  ::X509_set_pubkey(out.certificate.get(), out.key.get());
  return out;
}

bool add_name(X509_NAME* subject, const char* field, const std::string& value) {
  return value.empty() ||
         ::X509_NAME_add_entry_by_txt(subject, field, MBSTRING_UTF8,
                                      reinterpret_cast<const unsigned char*>(value.c_str()), -1, -1, 0) == 1;
}

KeyPair in_pem(const Unsigned& made) {
  return {to_pem([&](BIO* out) { ::PEM_write_bio_X509(out, made.certificate.get()); }), to_pem([&](BIO* out) {
            ::PEM_write_bio_PrivateKey_traditional(out, made.key.get(), nullptr, nullptr, 0, nullptr, nullptr);
          })};
}

// OpenSSL treats commas and newlines as separators, so a name must not contain them.
bool is_dns_name(std::string_view name) {
  constexpr std::string_view letters = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-_.*";
  return !name.empty() && name.find_first_not_of(letters) == std::string_view::npos;
}

std::string joined(const std::vector<std::string>& names, const char* before) {
  std::string out;
  for (const std::string& each : names) out += (out.empty() ? "" : ",") + std::string(before) + each;
  return out;
}

std::string ip_text(const ASN1_OCTET_STRING* ip) {
  std::array<char, INET6_ADDRSTRLEN> out{};
  const int size = ::ASN1_STRING_length(ip);
  if (size != 4 && size != 16) return "?";
  ::inet_ntop(size == 4 ? AF_INET : AF_INET6, ::ASN1_STRING_get0_data(ip), out.data(), out.size());
  return out.data();
}

// Formats the subject in reverse order, as Go does.
std::string subject_of(const X509* certificate) {
  const Bytes out(::BIO_new(::BIO_s_mem()));
  ::X509_NAME_print_ex(out.get(), ::X509_get_subject_name(certificate), 0, XN_FLAG_RFC2253 & ~ASN1_STRFLGS_ESC_MSB);
  char* begin = nullptr;
  const long size = BIO_get_mem_data(out.get(), &begin);
  return {begin, static_cast<std::size_t>(size)};
}

void read_names(const X509* certificate, CertificateInfo& into) {
  auto* const names =
      static_cast<GENERAL_NAMES*>(::X509_get_ext_d2i(certificate, NID_subject_alt_name, nullptr, nullptr));
  for (int i = 0; i < sk_GENERAL_NAME_num(names); ++i) {
    const GENERAL_NAME* const each = sk_GENERAL_NAME_value(names, i);
    if (each->type == GEN_DNS) into.dns_names.push_back(text_of(each->d.dNSName));
    if (each->type == GEN_IPADD) into.ip_addresses.push_back(ip_text(each->d.iPAddress));
  }
  ::GENERAL_NAMES_free(names);
  auto* const limits =
      static_cast<NAME_CONSTRAINTS*>(::X509_get_ext_d2i(certificate, NID_name_constraints, nullptr, nullptr));
  if (limits == nullptr) return;
  for (int i = 0; i < sk_GENERAL_SUBTREE_num(limits->permittedSubtrees); ++i) {
    const GENERAL_NAME* const base = sk_GENERAL_SUBTREE_value(limits->permittedSubtrees, i)->base;
    if (base->type == GEN_DNS) into.permitted_domains.push_back(text_of(base->d.dNSName));
  }
  ::NAME_CONSTRAINTS_free(limits);
}

// Verifies the certificate against the CA, including the CA's name constraints, as a peer would. Returns an error
// message, or "" if the certificate is valid.
std::string refused_by(X509* authority, X509* certificate) {
  std::unique_ptr<X509_STORE, Free<::X509_STORE_free>> store(::X509_STORE_new());
  std::unique_ptr<X509_STORE_CTX, Free<::X509_STORE_CTX_free>> context(::X509_STORE_CTX_new());
  ::X509_STORE_add_cert(store.get(), authority);
  ::X509_STORE_CTX_init(context.get(), store.get(), certificate, nullptr);
  if (::X509_verify_cert(context.get()) == 1) return {};
  const int why = ::X509_STORE_CTX_get_error(context.get());
  return std::string("x509: ") + ::X509_verify_cert_error_string(why);
}

}  // namespace

std::expected<KeyPair, std::string> make_authority(const NewAuthority& wanted) {
  auto made = begin_certificate(wanted.days);
  if (!made) return std::unexpected(made.error());
  X509* const certificate = made->certificate.get();
  X509_NAME* const subject = ::X509_get_subject_name(certificate);
  for (const auto& [field, value] : wanted.subject)
    if (!add_name(subject, field, value))
      return std::unexpected(fmt::format("{} is not a valid certificate subject value", value));
  if (!add_name(subject, "CN", wanted.common_name + ' ' + decimal(::X509_get0_serialNumber(certificate))))
    return std::unexpected(fmt::format("{} is not a valid certificate common name", wanted.common_name));
  ::X509_set_issuer_name(certificate, subject);
  for (const std::string& domain : wanted.permitted_domains)
    if (!is_dns_name(domain)) return std::unexpected(fmt::format("\"{}\" is not a DNS name", domain));
  const bool extended =
      extend(certificate, certificate, NID_key_usage, "critical,digitalSignature,keyCertSign,cRLSign") &&
      extend(certificate, certificate, NID_basic_constraints, "critical,CA:TRUE") &&
      extend(certificate, certificate, NID_subject_key_identifier, "hash") &&
      extend(certificate, certificate, NID_authority_key_identifier, "keyid:always") &&
      (wanted.permitted_domains.empty() || extend(certificate, certificate, NID_name_constraints,
                                                  "critical," + joined(wanted.permitted_domains, "permitted;DNS:")));
  if (!extended || ::X509_sign(certificate, made->key.get(), ::EVP_sha256()) == 0)
    return std::unexpected("error generating CA certificate: " + openssl_error());
  return in_pem(*made);
}

std::expected<KeyPair, std::string> make_certificate(const NewCertificate& wanted, const KeyPair& authority) {
  const auto issuer = certificate_of(authority.certificate);
  if (!issuer) return std::unexpected(issuer.error());
  const Key signer(::PEM_read_bio_PrivateKey(from_text(authority.key).get(), nullptr, nullptr, nullptr));
  if (!signer) return std::unexpected("no private key found in the CA key file");
  if (::X509_check_private_key(issuer->get(), signer.get()) != 1)
    return std::unexpected("the CA key does not match the CA certificate");
  auto made = begin_certificate(wanted.days);
  if (!made) return std::unexpected(made.error());
  X509* const certificate = made->certificate.get();
  if (!add_name(::X509_get_subject_name(certificate), "CN", wanted.common_name))
    return std::unexpected(fmt::format("{} is not a valid certificate common name", wanted.common_name));
  ::X509_set_issuer_name(certificate, ::X509_get_subject_name(issuer->get()));
  for (const std::string& each : wanted.dns_names)
    if (!is_dns_name(each)) return std::unexpected(fmt::format("\"{}\" is not a DNS name", each));
  std::string names = joined(wanted.dns_names, "DNS:");
  for (const std::string& ip : wanted.ip_addresses) {
    std::array<unsigned char, 16> ignored;
    if (::inet_pton(AF_INET, ip.c_str(), ignored.data()) != 1 && ::inet_pton(AF_INET6, ip.c_str(), ignored.data()) != 1)
      return std::unexpected(fmt::format("\"{}\" is not an IP address", ip));
    names += (names.empty() ? "IP:" : ",IP:") + ip;
  }
  X509* const by = issuer->get();
  const bool extended = extend(certificate, by, NID_key_usage, "critical,digitalSignature,keyEncipherment") &&
                        extend(certificate, by, NID_ext_key_usage, "serverAuth,clientAuth") &&
                        extend(certificate, by, NID_basic_constraints, "critical,CA:FALSE") &&
                        extend(certificate, by, NID_subject_key_identifier, "hash") &&
                        extend(certificate, by, NID_authority_key_identifier, "keyid") &&
                        extend(certificate, by, NID_subject_alt_name, names);
  if (!extended || ::X509_sign(certificate, signer.get(), ::EVP_sha256()) == 0)
    return std::unexpected("error generating the certificate: " + openssl_error());
  if (std::string why = refused_by(by, certificate); !why.empty()) return std::unexpected(std::move(why));
  return in_pem(*made);
}

std::expected<CertificateInfo, std::string> read_certificate(std::string_view pem) {
  const auto certificate = certificate_of(pem);
  if (!certificate) return std::unexpected(certificate.error());
  const X509* const of = certificate->get();
  CertificateInfo out;
  out.serial_number = decimal(::X509_get0_serialNumber(of));
  const X509_NAME* const issuer = ::X509_get_issuer_name(of);
  if (const int at = ::X509_NAME_get_index_by_NID(issuer, NID_commonName, -1); at >= 0)
    out.issuer = text_of(::X509_NAME_ENTRY_get_data(::X509_NAME_get_entry(issuer, at)));
  out.subject = subject_of(of);
  std::tm expires{};
  ::ASN1_TIME_to_tm(::X509_get0_notAfter(of), &expires);
  out.expires_unix = ::timegm(&expires);
  read_names(of, out);
  return out;
}

}  // namespace agent::cli
