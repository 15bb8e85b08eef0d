#include "io-real/net/tls_channel.hpp"

#include <arpa/inet.h>
#include <openssl/err.h>
#include <openssl/ssl.h>
#include <openssl/x509.h>
#include <openssl/x509v3.h>

#include <algorithm>
#include <array>
#include <cstring>
#include <utility>

#include "core/base/check.hpp"

namespace io_real::net {

// An in-memory transport (BIO) for OpenSSL. OpenSSL reads the bytes passed to take(), and its writes are buffered for
// outgoing().
struct TlsChannel::Wire {
  SSL* ssl = nullptr;
  std::string_view in;
  std::string out;

  ~Wire() { ::SSL_free(ssl); }

  static Wire& of(BIO* bio) { return *static_cast<Wire*>(::BIO_get_data(bio)); }
  static int write(BIO* bio, const char* bytes, int size) {
    of(bio).out.append(bytes, static_cast<std::size_t>(size));
    return size;
  }
  static int read(BIO* bio, char* into, int size) {
    std::string_view& in = of(bio).in;
    ::BIO_clear_retry_flags(bio);
    if (in.empty()) {
      BIO_set_retry_read(bio);
      return -1;
    }
    const std::size_t count = std::min(in.size(), static_cast<std::size_t>(size));
    std::memcpy(into, in.data(), count);
    in.remove_prefix(count);
    return static_cast<int>(count);
  }
  static long control(BIO*, int command, long, void*) { return command == BIO_CTRL_FLUSH ? 1 : 0; }
  static const BIO_METHOD* method() {
    static const BIO_METHOD* const made = [] {
      BIO_METHOD* const method = ::BIO_meth_new(::BIO_get_new_index() | BIO_TYPE_SOURCE_SINK, "bytes");
      ::BIO_meth_set_write(method, write);
      ::BIO_meth_set_read(method, read);
      ::BIO_meth_set_ctrl(method, control);
      return method;
    }();
    return made;
  }
};

namespace {

// Returns Go's name for a TLS alert (RFC 8446 §6).
std::string alert_name(int alert) {
  static constexpr std::array<std::pair<int, const char*>, 17> names{{{10, "unexpected message"},
                                                                      {20, "bad record MAC"},
                                                                      {40, "handshake failure"},
                                                                      {42, "bad certificate"},
                                                                      {43, "unsupported certificate"},
                                                                      {44, "revoked certificate"},
                                                                      {45, "expired certificate"},
                                                                      {46, "unknown certificate"},
                                                                      {47, "illegal parameter"},
                                                                      {48, "unknown certificate authority"},
                                                                      {50, "error decoding message"},
                                                                      {51, "error decrypting message"},
                                                                      {70, "protocol version not supported"},
                                                                      {71, "insufficient security level"},
                                                                      {80, "internal error"},
                                                                      {112, "unrecognized name"},
                                                                      {116, "certificate required"}}};
  for (const auto& [number, name] : names)
    if (number == alert) return name;
  return "alert(" + std::to_string(alert) + ")";
}

bool is_ip(const std::string& name) {
  std::array<unsigned char, 16> ignored;
  return ::inet_pton(AF_INET, name.c_str(), ignored.data()) == 1 ||
         ::inet_pton(AF_INET6, name.c_str(), ignored.data()) == 1;
}

std::string text_of(const ASN1_STRING* text) {
  unsigned char* utf8 = nullptr;
  const int size = ::ASN1_STRING_to_UTF8(&utf8, text);
  if (size < 0) return {};
  std::string out(reinterpret_cast<const char*>(utf8), static_cast<std::size_t>(size));
  ::OPENSSL_free(utf8);
  return out;
}

}  // namespace

std::string certificate_problem(long verify_result, const std::string& server_name) {
  const std::string refused = "tls: failed to verify certificate: x509: ";
  switch (verify_result) {
    case X509_V_OK:
      return {};
    case X509_V_ERR_CERT_HAS_EXPIRED:
    case X509_V_ERR_CERT_NOT_YET_VALID:
      return refused + "certificate has expired or is not yet valid";
    case X509_V_ERR_HOSTNAME_MISMATCH:
    case X509_V_ERR_IP_ADDRESS_MISMATCH:
      return refused + "certificate is not valid for " + server_name;
    case X509_V_ERR_INVALID_PURPOSE:
      return refused + "certificate specifies an incompatible key usage";
    case X509_V_ERR_DEPTH_ZERO_SELF_SIGNED_CERT:
    case X509_V_ERR_SELF_SIGNED_CERT_IN_CHAIN:
    case X509_V_ERR_UNABLE_TO_GET_ISSUER_CERT:
    case X509_V_ERR_UNABLE_TO_GET_ISSUER_CERT_LOCALLY:
    case X509_V_ERR_UNABLE_TO_VERIFY_LEAF_SIGNATURE:
      return refused + "certificate signed by unknown authority";
    default:
      return refused + ::X509_verify_cert_error_string(verify_result);
  }
}

TlsChannel::TlsChannel(const TlsContext& context, Side side, const std::string& server_name)
    : wire_(std::make_unique<Wire>()), accepts_(side == Side::accepts), server_name_(server_name) {
  wire_->ssl = ::SSL_new(context.get());
  BIO* const bio = ::BIO_new(Wire::method());
  core::check(wire_->ssl != nullptr && bio != nullptr, "allocating the TLS connection state succeeds");
  ::BIO_set_data(bio, wire_.get());
  ::BIO_set_init(bio, 1);
  ::SSL_set_bio(wire_->ssl, bio, bio);
  if (accepts_) {
    ::SSL_set_accept_state(wire_->ssl);
    return;
  }
  ::SSL_set_connect_state(wire_->ssl);
  if (is_ip(server_name)) {
    ::X509_VERIFY_PARAM_set1_ip_asc(::SSL_get0_param(wire_->ssl), server_name.c_str());
  } else if (!server_name.empty()) {
    SSL_set_tlsext_host_name(wire_->ssl, server_name.c_str());
    ::SSL_set1_host(wire_->ssl, server_name.c_str());
  }
  ::ERR_clear_error();
  ::SSL_do_handshake(wire_->ssl);
}

TlsChannel::~TlsChannel() = default;

std::expected<void, std::string> TlsChannel::take(std::string_view bytes, std::string& plain) {
  wire_->in = bytes;
  std::array<char, 16 * 1024> piece;  // the maximum TLS record size
  while (true) {
    ::ERR_clear_error();
    const int count = ::SSL_read(wire_->ssl, piece.data(), static_cast<int>(piece.size()));
    if (count > 0) {
      plain.append(piece.data(), static_cast<std::size_t>(count));
      continue;
    }
    switch (::SSL_get_error(wire_->ssl, count)) {
      case SSL_ERROR_WANT_READ:
      case SSL_ERROR_WANT_WRITE:
        return {};
      case SSL_ERROR_ZERO_RETURN:
        ended_ = true;
        return {};
      default:
        return std::unexpected(failure());
    }
  }
}

std::string TlsChannel::failure() const {
  const auto code = ::ERR_peek_error();
  ::ERR_clear_error();
  const int reason = ERR_GET_REASON(code);
  if (reason >= SSL_AD_REASON_OFFSET) return "remote error: tls: " + alert_name(reason - SSL_AD_REASON_OFFSET);
  switch (reason) {
    case SSL_R_CERTIFICATE_VERIFY_FAILED: {
      std::string why = certificate_problem(::SSL_get_verify_result(wire_->ssl), server_name_);
      return why.empty() ? "tls: failed to verify certificate" : why;
    }
    case SSL_R_PEER_DID_NOT_RETURN_A_CERTIFICATE:
      return "tls: client didn't provide a certificate";
    case SSL_R_NO_SHARED_CIPHER:
      return "tls: no cipher suite supported by both client and server";
    case SSL_R_UNSUPPORTED_PROTOCOL:
    case SSL_R_VERSION_TOO_LOW:
      return accepts_ ? "tls: client offered only unsupported versions"
                      : "tls: server selected unsupported protocol version";
    case SSL_R_WRONG_VERSION_NUMBER:
    case SSL_R_HTTP_REQUEST:
    case SSL_R_PACKET_LENGTH_TOO_LONG:
    case SSL_R_RECORD_LENGTH_MISMATCH:
      return "tls: first record does not look like a TLS handshake";
    default: {
      const char* const text = ::ERR_reason_error_string(code);
      return std::string("tls: ") + (text == nullptr ? "connection failed" : text);
    }
  }
}

std::string TlsChannel::seal(std::string_view plain) {
  core::check(is_open(), "nothing is sent before the handshake is done");
  constexpr std::size_t max_at_once = std::size_t{1} << 30;
  wire_->out.reserve(wire_->out.size() + plain.size() + plain.size() / 256 + 64);
  while (!plain.empty()) {
    ::ERR_clear_error();
    // The transport never blocks, so this fails only if the connection has already failed.
    const int count = ::SSL_write(wire_->ssl, plain.data(), static_cast<int>(std::min(plain.size(), max_at_once)));
    if (count <= 0) break;
    plain.remove_prefix(static_cast<std::size_t>(count));
  }
  return outgoing();
}

std::string TlsChannel::outgoing() { return std::exchange(wire_->out, {}); }

std::string TlsChannel::farewell() {
  ::ERR_clear_error();
  if (is_open()) ::SSL_shutdown(wire_->ssl);
  ::ERR_clear_error();
  return outgoing();
}

bool TlsChannel::is_open() const { return ::SSL_is_init_finished(wire_->ssl) == 1; }

std::vector<std::string> TlsChannel::names() const {
  std::vector<std::string> out;
  const X509* const certificate = ::SSL_get0_peer_certificate(wire_->ssl);
  if (certificate == nullptr) return out;
  const X509_NAME* const subject = ::X509_get_subject_name(certificate);
  if (const int at = ::X509_NAME_get_index_by_NID(subject, NID_commonName, -1); at >= 0)
    out.push_back(text_of(::X509_NAME_ENTRY_get_data(::X509_NAME_get_entry(subject, at))));
  auto* const others =
      static_cast<GENERAL_NAMES*>(::X509_get_ext_d2i(certificate, NID_subject_alt_name, nullptr, nullptr));
  for (int i = 0; i < sk_GENERAL_NAME_num(others); ++i) {
    const GENERAL_NAME* const name = sk_GENERAL_NAME_value(others, i);
    if (name->type == GEN_DNS) out.push_back(text_of(name->d.dNSName));
  }
  ::GENERAL_NAMES_free(others);
  return out;
}

std::string TlsChannel::problem() const {
  if (::SSL_get0_peer_certificate(wire_->ssl) == nullptr)
    return accepts_ ? "tls: client didn't provide a certificate" : "tls: server didn't provide a certificate";
  return certificate_problem(::SSL_get_verify_result(wire_->ssl), server_name_);
}

std::string TlsChannel::chain() const {
  const std::unique_ptr<BIO, decltype(&::BIO_free)> out(::BIO_new(::BIO_s_mem()), ::BIO_free);
  const X509* const leaf = ::SSL_get0_peer_certificate(wire_->ssl);
  if (leaf == nullptr) return {};
  ::PEM_write_bio_X509(out.get(), leaf);
  // Only the connecting side finds the leaf in this list.
  const auto* const others = ::SSL_get_peer_cert_chain(wire_->ssl);
  for (int i = accepts_ ? 0 : 1; i < sk_X509_num(others); ++i)
    ::PEM_write_bio_X509(out.get(), sk_X509_value(others, i));
  char* begin = nullptr;
  const long size = BIO_get_mem_data(out.get(), &begin);
  return {begin, static_cast<std::size_t>(size)};
}

}  // namespace io_real::net
