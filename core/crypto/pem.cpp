#include "core/crypto/pem.hpp"

#include <openssl/asn1.h>
#include <openssl/err.h>
#include <openssl/evp.h>
#include <openssl/x509.h>

#include <memory>

#include "core/base/base64.hpp"
#include "core/crypto/seal.hpp"

namespace core::crypto {
namespace {

// Returns the decoded contents of the first block whose label ends with `label`.
std::optional<std::string> pem_block(std::string_view pem, std::string_view label) {
  constexpr std::string_view begin = "-----BEGIN ", dashes = "-----";
  for (std::size_t at = pem.find(begin); at != std::string_view::npos; at = pem.find(begin, at + 1)) {
    const std::size_t label_end = pem.find(dashes, at + begin.size());
    if (label_end == std::string_view::npos) break;
    if (!pem.substr(0, label_end).ends_with(label)) continue;
    const std::string_view rest = pem.substr(label_end + dashes.size());
    const std::size_t end = rest.find("-----END ");
    if (end == std::string_view::npos) break;
    std::string text(rest.substr(0, end));
    std::erase_if(text, [](char c) { return c == ' ' || c == '\t' || c == '\r' || c == '\n'; });
    return base::from_base64(text);
  }
  return std::nullopt;
}

std::optional<std::int64_t> unix_seconds_of(const ASN1_TIME* time) {
  constexpr std::int64_t day = 86'400;
  const std::unique_ptr<ASN1_TIME, decltype(&ASN1_TIME_free)> epoch(ASN1_TIME_new(), &ASN1_TIME_free);
  int days = 0, seconds = 0;
  if (ASN1_TIME_set_string(epoch.get(), "19700101000000Z") != 1 ||
      ASN1_TIME_diff(&days, &seconds, epoch.get(), time) != 1)
    return std::nullopt;
  return days * day + seconds;
}

std::string sha1_of(std::string_view text) {
  std::string out(EVP_MAX_MD_SIZE, '\0');
  unsigned int size = 0;
  EVP_Digest(text.data(), text.size(), reinterpret_cast<unsigned char*>(out.data()), &size, EVP_sha1(), nullptr);
  out.resize(size);
  return out;
}

}  // namespace

std::optional<SigningKey> private_key_of_pem(std::string_view pem) {
  const auto der = pem_block(pem, "PRIVATE KEY");
  auto key = der ? SigningKey::read(*der) : std::nullopt;
  ERR_clear_error();  // a later TLS operation on this thread must not find these errors
  return key;
}

std::optional<Certificate> certificate_of_pem(std::string_view pem) {
  const auto der = pem_block(pem, "CERTIFICATE");
  if (!der) return std::nullopt;
  const auto* at = reinterpret_cast<const unsigned char*>(der->data());
  const std::unique_ptr<X509, decltype(&X509_free)> read(d2i_X509(nullptr, &at, static_cast<long>(der->size())),
                                                         &X509_free);
  const auto begins = read != nullptr ? unix_seconds_of(X509_get0_notBefore(read.get())) : std::nullopt;
  const auto ends = read != nullptr ? unix_seconds_of(X509_get0_notAfter(read.get())) : std::nullopt;
  ERR_clear_error();
  if (!begins || !ends) return std::nullopt;
  return Certificate{*begins, *ends, sha1_of(*der), sha256(*der)};
}

}  // namespace core::crypto
