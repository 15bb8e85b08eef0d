// Fuzzes the TLS handshake. The server must reject the input with a message or wait for more.
#include <openssl/ssl.h>
#include <openssl/x509.h>

#include <algorithm>
#include <cstdint>
#include <cstdlib>
#include <string>
#include <string_view>

#include "io-real/net/tls_channel.hpp"

namespace {

using io_real::net::TlsChannel;

/// Returns a server context with a self-signed certificate.
io_real::net::TlsContext server() {
  io_real::net::TlsContext context(::SSL_CTX_new(::TLS_server_method()), ::SSL_CTX_free);
  EVP_PKEY* const key = ::EVP_EC_gen("P-256");
  X509* const certificate = ::X509_new();
  ::X509_gmtime_adj(::X509_getm_notBefore(certificate), 0);
  ::X509_gmtime_adj(::X509_getm_notAfter(certificate), 1'000'000);
  ::X509_set_pubkey(certificate, key);
  if (::X509_sign(certificate, key, ::EVP_sha256()) == 0) std::abort();
  if (::SSL_CTX_use_certificate(context.get(), certificate) != 1) std::abort();
  if (::SSL_CTX_use_PrivateKey(context.get(), key) != 1) std::abort();
  ::X509_free(certificate);
  ::EVP_PKEY_free(key);
  return context;
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  static const io_real::net::TlsContext context = server();
  if (size == 0) return 0;
  TlsChannel channel(context, TlsChannel::Side::accepts);
  const std::size_t piece = 1 + data[0] % 64;
  std::string_view bytes(reinterpret_cast<const char*>(data + 1), size - 1);
  std::string plain;
  while (!bytes.empty()) {
    const auto taken = channel.take(bytes.substr(0, piece), plain);
    static_cast<void>(channel.outgoing());
    if (!taken && taken.error().empty()) std::abort();
    if (!taken) return 0;
    bytes.remove_prefix(std::min(piece, bytes.size()));
  }
  if (channel.is_open() || !plain.empty()) std::abort();  // fuzzed input cannot complete a handshake
  return 0;
}
