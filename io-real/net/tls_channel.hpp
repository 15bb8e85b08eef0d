// The TLS state of one connection. It converts between ciphertext and plaintext, and the caller does the socket I/O.
#pragma once

#include <expected>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "io-real/net/tls_context.hpp"

namespace io_real::net {

class TlsChannel {
 public:
  /// The connecting side starts the handshake, so outgoing() has data immediately.
  enum class Side { accepts, connects };
  /// `server_name` is the hostname or IP address that the peer's certificate must match. If empty, any name is
  /// accepted.
  TlsChannel(const TlsContext& context, Side side, const std::string& server_name = {});
  ~TlsChannel();

  /// Decrypts received bytes and appends them to `plain`. An error is fatal and uses Go's format ("remote error: tls:
  /// bad certificate"); outgoing() then has the alert for the peer.
  std::expected<void, std::string> take(std::string_view bytes, std::string& plain);
  /// Encrypts `plain`. The handshake must be complete.
  std::string seal(std::string_view plain);
  /// Returns pending protocol data to send, such as handshake messages.
  std::string outgoing();
  /// Returns the close_notify alert, which distinguishes a clean close from a dropped connection.
  std::string farewell();

  bool is_open() const;                      // the handshake is done
  bool has_ended() const { return ended_; }  // the peer has closed its side

  /// Returns the common name and then the DNS names of the peer's certificate.
  std::vector<std::string> names() const;
  /// Returns the peer's certificate and intermediates in PEM.
  std::string chain() const;
  /// Returns Go's verification error for the peer's certificate, or "" if it is valid.
  std::string problem() const;

 private:
  struct Wire;
  std::string failure() const;

  std::unique_ptr<Wire> wire_;
  bool accepts_;
  bool ended_ = false;
  std::string server_name_;
};

/// Maps an X509_V_ERR_* code to Go's message, and X509_V_OK to "".
std::string certificate_problem(long verify_result, const std::string& server_name);

}  // namespace io_real::net
