#include "agent/cli/setup/certificates.hpp"
#include "core/base/address.hpp"
#include "core/base/check.hpp"
#include "core/crypto/certificate.hpp"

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
#include <openssl/rand.h>
#include <algorithm>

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
using Number = std::unique_ptr<BIGNUM, Free<::BN_free>>;
using Bytes = std::unique_ptr<BIO, Free<::BIO_free>>;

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

bool is_dns_name(std::string_view name) {
  constexpr std::string_view letters = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-_.*";
  return !name.empty() && name.find_first_not_of(letters) == std::string_view::npos;
}

core::crypto::CertificateRequest request_for_new_key(std::int64_t days) {
  constexpr std::int64_t too_many_days = 4'000'000;
  core::crypto::CertificateRequest out;
  out.not_before = out.not_after = core::WallTime{0} + std::chrono::seconds(std::time(nullptr));
  out.extra_days = std::chrono::days(std::min(days, too_many_days));
  out.key = core::crypto::generate_key(core::crypto::KeyKind::ecdsa, random_secret());
  out.secret = random_secret();
  out.is_for_agents = true;
  return out;
}

std::expected<KeyPair, std::string> issue(const core::crypto::CertificateRequest& request) {
  for (const std::string& name : request.is_authority ? request.permitted_domains : request.dns_names)
    if (!is_dns_name(name)) return std::unexpected(fmt::format("\"{}\" is not a DNS name", name));
  auto certificate = core::crypto::issue_certificate(request);
  if (!certificate) return std::unexpected(certificate.error());
  return KeyPair{std::move(*certificate), request.key};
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

}  // namespace

std::expected<KeyPair, std::string> make_authority(const NewAuthority& wanted) {
  auto request = request_for_new_key(wanted.days);
  request.common_name = wanted.common_name + ' ' + core::crypto::serial_number(request.secret);
  request.subject.assign(wanted.subject.begin(), wanted.subject.end());
  request.permitted_domains = wanted.permitted_domains;
  request.is_authority = true;
  return issue(request);
}

std::expected<KeyPair, std::string> make_certificate(const NewCertificate& wanted, const KeyPair& authority) {
  const auto issuer = certificate_of(authority.certificate);
  if (!issuer) return std::unexpected(issuer.error());
  // OpenSSL asks for the pass phrase of an encrypted key.
  const std::unique_ptr<EVP_PKEY, Free<::EVP_PKEY_free>> signer(
      ::PEM_read_bio_PrivateKey(from_text(authority.key).get(), nullptr, nullptr, nullptr));
  if (!signer) return std::unexpected("no private key found in the CA key file");
  if (::X509_check_private_key(issuer->get(), signer.get()) != 1)
    return std::unexpected("the CA key does not match the CA certificate");
  auto request = request_for_new_key(wanted.days);
  request.common_name = wanted.common_name;
  request.dns_names = wanted.dns_names;
  request.signer_certificate = authority.certificate;
  const Bytes plain(::BIO_new(::BIO_s_mem()));
  ::PEM_write_bio_PrivateKey(plain.get(), signer.get(), nullptr, nullptr, 0, nullptr, nullptr);
  char* begin = nullptr;
  const long size = BIO_get_mem_data(plain.get(), &begin);
  request.signer_key.assign(begin, static_cast<std::size_t>(size));
  for (const std::string& ip : wanted.ip_addresses) {
    const auto address = core::Address::parse(ip.contains(':') ? '[' + ip + ']' : ip, 0);
    if (!address) return std::unexpected(fmt::format("\"{}\" is not an IP address", ip));
    request.ip_addresses.push_back(address->ip);
  }
  auto made = issue(request);
  // This finds names that the CA's constraints forbid.
  const std::string why =
      made ? core::crypto::chain_problem(made->certificate, authority.certificate, request.not_before) : "";
  return why.empty() ? made : std::unexpected("x509: " + why);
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

std::string random_secret() {
  std::string out(32, '\0');
  core::check(::RAND_bytes(reinterpret_cast<unsigned char*>(out.data()), static_cast<int>(out.size())) == 1,
              "the system provides random numbers");
  return out;
}

}  // namespace agent::cli
