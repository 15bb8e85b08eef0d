#include "io-real/net/tls_context.hpp"

#include <openssl/err.h>
#include <openssl/pem.h>
#include <openssl/ssl.h>

#include <openssl/x509v3.h>
#include <algorithm>
#include <array>
#include <cerrno>
#include <cstdint>
#include <ctime>
#include <fstream>
#include <limits>
#include <ratio>
#include <string_view>
#include <utility>

#include "io-real/net/authorities.hpp"
#include "io-real/net/authority_end.hpp"
#include "io-real/net/go_error.hpp"

namespace io_real::net {
namespace {

struct Suite {
  std::string_view name;  // the name in Go
  const char* openssl;
};
// The cipher suites that Nomad supports. TLS 1.3 suites are not configurable.
constexpr std::array suites{
    Suite{"TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384", "ECDHE-ECDSA-AES256-GCM-SHA384"},
    Suite{"TLS_ECDHE_RSA_WITH_AES_256_GCM_SHA384", "ECDHE-RSA-AES256-GCM-SHA384"},
    Suite{"TLS_ECDHE_ECDSA_WITH_CHACHA20_POLY1305", "ECDHE-ECDSA-CHACHA20-POLY1305"},
    Suite{"TLS_ECDHE_RSA_WITH_CHACHA20_POLY1305", "ECDHE-RSA-CHACHA20-POLY1305"},
    Suite{"TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256", "ECDHE-ECDSA-AES128-GCM-SHA256"},
    Suite{"TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256", "ECDHE-RSA-AES128-GCM-SHA256"},
    Suite{"TLS_ECDHE_ECDSA_WITH_AES_128_CBC_SHA", "ECDHE-ECDSA-AES128-SHA"},
    Suite{"TLS_ECDHE_RSA_WITH_AES_128_CBC_SHA", "ECDHE-RSA-AES128-SHA"},
    Suite{"TLS_ECDHE_ECDSA_WITH_AES_256_CBC_SHA", "ECDHE-ECDSA-AES256-SHA"},
    Suite{"TLS_ECDHE_RSA_WITH_AES_256_CBC_SHA", "ECDHE-RSA-AES256-SHA"},
    Suite{"TLS_RSA_WITH_AES_128_GCM_SHA256", "AES128-GCM-SHA256"},
    Suite{"TLS_RSA_WITH_AES_256_GCM_SHA384", "AES256-GCM-SHA384"},
    Suite{"TLS_RSA_WITH_AES_128_CBC_SHA", "AES128-SHA"},
    Suite{"TLS_RSA_WITH_AES_256_CBC_SHA", "AES256-SHA"},
};
constexpr std::size_t usual_suites = 6;

struct Version {
  std::string_view name;
  int number;
};
constexpr std::array versions{Version{"tls10", TLS1_VERSION}, Version{"tls11", TLS1_1_VERSION},
                              Version{"tls12", TLS1_2_VERSION}, Version{"tls13", TLS1_3_VERSION}};

/// Converts comma-separated Go cipher suite names to an OpenSSL cipher list. Returns the first unknown name as the
/// error.
std::expected<std::string, std::string> cipher_list(std::string_view names) {
  std::string out;
  const auto add = [&](const char* name) { out += (out.empty() ? "" : ":") + std::string(name); };
  if (names.find_first_not_of(' ') == std::string_view::npos) {
    for (std::size_t i = 0; i < usual_suites; ++i) add(suites[i].openssl);
    return out;
  }
  while (true) {
    const auto end = std::min(names.find(','), names.size());
    const std::string_view name = names.substr(0, end);
    const char* found = nullptr;
    for (const Suite& suite : suites)
      if (suite.name == name) found = suite.openssl;
    if (found == nullptr) return std::unexpected(std::string(name));
    add(found);
    if (end == names.size()) return out;
    names.remove_prefix(end + 1);
  }
}

int version_number(std::string_view name) {
  if (name.empty()) return TLS1_2_VERSION;
  for (const Version& version : versions)
    if (version.name == name) return version.number;
  return 0;
}

std::string openssl_reason() {
  const auto code = ::ERR_peek_last_error();
  ::ERR_clear_error();
  const char* const reason = ::ERR_reason_error_string(code);
  return reason == nullptr ? "unknown error" : reason;
}

/// Returns an error if the file cannot be read, and "" otherwise.
std::string unreadable(const std::string& path) {
  errno = 0;
  const std::ifstream file(path);
  return file ? "" : "open " + path + ": " + go_error(errno == 0 ? EIO : errno);
}

std::string trust(SSL_CTX* context, const core::world::ClientTls& tls) {
  if (std::string why = tls.ca_file.empty() ? "" : unreadable(tls.ca_file); !why.empty())
    return "Failed to read CA file: " + why;
  const auto authorities = trusted_authorities(tls);
  if (!authorities) return authorities.error();
  trust_authorities(context, *authorities);
  return {};
}

std::string show(SSL_CTX* context, const std::string& cert_file, const std::string& key_file) {
  const std::string failed = "Failed to load cert/key pair: ";
  for (const std::string& path : {cert_file, key_file})
    if (std::string why = unreadable(path); !why.empty()) return failed + why;
  if (::SSL_CTX_use_certificate_chain_file(context, cert_file.c_str()) != 1) {
    ::ERR_clear_error();
    return failed + "tls: failed to find any PEM data in certificate input: " + cert_file;
  }
  if (::SSL_CTX_use_PrivateKey_file(context, key_file.c_str(), SSL_FILETYPE_PEM) == 1) return {};
  const bool other_key = ERR_GET_REASON(::ERR_peek_last_error()) == X509_R_KEY_VALUES_MISMATCH;
  ::ERR_clear_error();
  return failed + (other_key ? "tls: private key does not match public key"
                             : "tls: failed to find any PEM data in key input: " + key_file);
}

TlsContext new_context() {
  TlsContext context(::SSL_CTX_new(::TLS_method()), ::SSL_CTX_free);
  if (!context) return context;
  // Release the buffers of idle connections to save memory.
  ::SSL_CTX_set_mode(context.get(), SSL_MODE_RELEASE_BUFFERS | SSL_MODE_AUTO_RETRY);
  // Disable session resumption, so that an expired or replaced certificate cannot be used through a ticket.
  ::SSL_CTX_set_session_cache_mode(context.get(), SSL_SESS_CACHE_OFF);
  ::SSL_CTX_set_options(context.get(), SSL_OP_NO_TICKET | SSL_OP_NO_RENEGOTIATION | SSL_OP_IGNORE_UNEXPECTED_EOF);
  ::SSL_CTX_set_num_tickets(context.get(), 0);
  return context;
}

std::expected<TlsContext, std::string> agent_context(const TlsFiles& files) {
  if (std::string why = check_cipher_suites(files.cipher_suites); !why.empty()) return std::unexpected(std::move(why));
  if (std::string why = check_min_version(files.min_version); !why.empty()) return std::unexpected(std::move(why));
  TlsContext context = new_context();
  if (!context) return std::unexpected("tls: " + openssl_reason());
  const int version = version_number(files.min_version);
  std::string list = *cipher_list(files.cipher_suites);
  // OpenSSL's default security level rejects the signature algorithms of old TLS versions.
  if (version < TLS1_2_VERSION) list += ":@SECLEVEL=0";
  ::SSL_CTX_set_min_proto_version(context.get(), version);
  if (::SSL_CTX_set_cipher_list(context.get(), list.c_str()) != 1) return std::unexpected("tls: " + openssl_reason());
  if (files.prefer_server_cipher_suites) ::SSL_CTX_set_options(context.get(), SSL_OP_CIPHER_SERVER_PREFERENCE);
  if (!files.ca_file.empty())
    if (std::string why = trust(context.get(), {.ca_file = files.ca_file}); !why.empty())
      return std::unexpected(std::move(why));
  if (!files.cert_file.empty() && !files.key_file.empty())
    if (std::string why = show(context.get(), files.cert_file, files.key_file); !why.empty())
      return std::unexpected(std::move(why));
  return context;
}

// The name that core::trust::add_authority() gives.
bool is_managed_authority(const X509_NAME* name) {
  std::array<char, 128> common_name{};
  ::X509_NAME_get_text_by_NID(name, NID_commonName, common_name.data(), common_name.size());
  return std::string_view(common_name.data()).starts_with("Nomad Cluster CA ");
}

// In a managed cluster a cross certificate for each earlier CA follows the agent's own. GnuTLS finds a trusted CA only
// among the last two of a chain, and Java refuses more than ten certificates. So the HTTP port sends only the newest,
// unless the caller is one of ours: it names its CAs (RFC 8446 §4.2.4), or asks for a role, as connections do.
int shorten_chain(SSL* ssl, void* /*argument*/) {
  const X509* const own = ::SSL_get_certificate(ssl);
  if (own == nullptr || !is_managed_authority(::X509_get_issuer_name(own))) return 1;
  const char* const asked = ::SSL_get_servername(ssl, TLSEXT_NAMETYPE_host_name);
  const std::string_view name = asked == nullptr ? "" : asked;
  const bool is_role = (name.starts_with("server.") || name.starts_with("client.")) && name.ends_with(".nomad");
  const int max_cross_certificates = is_role || sk_X509_NAME_num(::SSL_get0_peer_CA_list(ssl)) > 0 ? 9 : 1;
  STACK_OF(X509)* chain = nullptr;  // this connection's copy
  SSL_get0_chain_certs(ssl, static_cast<void*>(&chain));
  while (sk_X509_num(chain) > max_cross_certificates) ::X509_free(sk_X509_pop(chain));
  return 1;
}

bool lacks_certificate(const TlsFiles& files) { return files.cert_file.empty() || files.key_file.empty(); }

}  // namespace

std::string check_cipher_suites(const std::string& cipher_suites) {
  const auto list = cipher_list(cipher_suites);
  return list ? "" : "unsupported TLS cipher \"" + list.error() + "\"";
}

std::string check_min_version(const std::string& version) {
  return version_number(version) != 0 ? "" : "unsupported TLS version \"" + version + "\"";
}

namespace {

using OwnedCertificate = std::unique_ptr<X509, decltype(&::X509_free)>;

std::vector<OwnedCertificate> certificates_in(const std::string& path) {
  std::vector<OwnedCertificate> out;
  BIO* const file = ::BIO_new_file(path.c_str(), "r");
  while (X509* const one = file == nullptr ? nullptr : ::PEM_read_bio_X509(file, nullptr, nullptr, nullptr))
    out.emplace_back(one, &::X509_free);
  ::BIO_free(file);
  ::ERR_clear_error();
  return out;
}

core::WallTime expiry_of(const X509& certificate) {
  std::tm end{};
  if (::ASN1_TIME_to_tm(::X509_get0_notAfter(&certificate), &end) != 1) return {};
  // Clamp dates such as the year 9999, which overflow a nanosecond timestamp.
  constexpr std::int64_t latest = std::numeric_limits<std::int64_t>::max() / std::nano::den;
  return {std::min<std::int64_t>(::timegm(&end), latest) * std::nano::den};
}

}  // namespace

core::WallTime certificate_end(const std::string& cert_file) {
  const auto chain = certificates_in(cert_file);
  return chain.empty() ? core::WallTime{} : expiry_of(*chain.front());
}

core::WallTime authority_end(const std::string& ca_file, const std::string& cert_file) {
  const auto chain = certificates_in(cert_file);
  core::WallTime out;
  for (const OwnedCertificate& authority : certificates_in(ca_file))
    for (const OwnedCertificate& one : chain)
      if (::X509_check_issued(authority.get(), one.get()) == X509_V_OK) out = std::max(out, expiry_of(*authority));
  ::ERR_clear_error();
  return out;
}

std::expected<TlsContext, std::string> server_context(const TlsFiles& files, bool asks) {
  if (asks && files.ca_file.empty()) return std::unexpected("VerifyIncoming set, and no CA certificate provided!");
  if (lacks_certificate(files)) return std::unexpected("tls.http requires both cert_file and key_file");
  auto context = agent_context(files);
  if (context) ::SSL_CTX_set_cert_cb(context->get(), shorten_chain, nullptr);
  if (context && asks) ::SSL_CTX_set_verify(context->get(), SSL_VERIFY_PEER | SSL_VERIFY_FAIL_IF_NO_PEER_CERT, nullptr);
  return context;
}

std::expected<TlsContext, std::string> rpc_context(const TlsFiles& files) {
  if (files.ca_file.empty()) return std::unexpected("VerifyOutgoing set, and no CA certificate provided!");
  if (lacks_certificate(files)) return std::unexpected("VerifyIncoming set, and no Cert/Key pair provided!");
  auto context = agent_context(files);
  if (context) ::SSL_CTX_set_verify(context->get(), SSL_VERIFY_PEER, [](int, X509_STORE_CTX*) { return 1; });
  return context;
}

void trust_authorities(SSL_CTX* context, const std::string& pem) {
  if (pem.empty()) ::SSL_CTX_set_default_verify_paths(context);
  BIO* const text = ::BIO_new_mem_buf(pem.data(), static_cast<int>(pem.size()));
  while (X509* const authority = ::PEM_read_bio_X509_AUX(text, nullptr, nullptr, nullptr)) {
    ::X509_STORE_add_cert(::SSL_CTX_get_cert_store(context), authority);
    ::X509_free(authority);
  }
  ::BIO_free(text);
  ::ERR_clear_error();
}

std::string verified_name(const core::world::ClientTls& tls, const std::string& host) {
  if (tls.server_name == "*") return {};
  return tls.server_name.empty() ? host : tls.server_name;
}

std::expected<TlsContext, std::string> client_context(const core::world::ClientTls& tls) {
  TlsContext context = new_context();
  if (!context) return std::unexpected("tls: " + openssl_reason());
  ::SSL_CTX_set_min_proto_version(context.get(), TLS1_2_VERSION);
  if (std::string why = trust(context.get(), tls); !why.empty()) return std::unexpected(std::move(why));
  for (const OwnedCertificate& authority : certificates_in(tls.ca_file))
    if (is_managed_authority(::X509_get_subject_name(authority.get())))
      ::SSL_CTX_add1_to_CA_list(context.get(), authority.get());
  if (tls.cert_file.empty() != tls.key_file.empty())
    return std::unexpected("Both client cert and client key must be provided");
  if (!tls.cert_file.empty())
    if (std::string why = show(context.get(), tls.cert_file, tls.key_file); !why.empty())
      return std::unexpected(std::move(why));
  ::SSL_CTX_set_verify(context.get(), tls.skip_verify ? SSL_VERIFY_NONE : SSL_VERIFY_PEER, nullptr);
  return context;
}

bool use_certificate(const TlsContext& context, const std::string& chain) {
  BIO* const text = ::BIO_new_mem_buf(chain.data(), static_cast<int>(chain.size()));
  X509* const leaf = ::PEM_read_bio_X509(text, nullptr, nullptr, nullptr);
  auto* const others = sk_X509_new_null();
  while (X509* const other = ::PEM_read_bio_X509(text, nullptr, nullptr, nullptr)) sk_X509_push(others, other);
  EVP_PKEY* const key = ::EVP_PKEY_dup(::SSL_CTX_get0_privatekey(context.get()));
  const bool is_used =
      leaf != nullptr && key != nullptr && ::SSL_CTX_use_cert_and_key(context.get(), leaf, key, others, 1) == 1;
  ::EVP_PKEY_free(key);
  sk_X509_pop_free(others, ::X509_free);
  ::X509_free(leaf);
  ::BIO_free(text);
  ::ERR_clear_error();
  return is_used;
}

}  // namespace io_real::net
