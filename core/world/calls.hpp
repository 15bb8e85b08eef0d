// Outgoing HTTP requests and TCP connections, for health checks and for services such as Consul and Vault.
//
// As in work.hpp, the caller assigns a token, and each effect is answered once by the event named in its comment,
// unless EndWork cancels it.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include <boost/describe/class.hpp>

#include "core/base/time.hpp"
#include "core/world/error_code.hpp"
#include "core/world/work.hpp"

namespace core::world {

/// TLS settings for outgoing connections, as paths of PEM files. By default the system CAs are used, with no client
/// certificate.
struct ClientTls {
  std::string ca_file;
  std::string ca_path;
  std::string cert_file;
  std::string key_file;
  std::string server_name;  // defaults to the URL's host; "*" accepts any name that the CA has signed
  bool skip_verify = false;
  std::string ca_pem;  // inline CA certificates, in addition to the files
};
/// Effect: send one HTTP request on a new connection. Redirects are followed only with `to_service`. Answered by
/// HttpAnswered.
struct CallHttp {
  WorkToken token;
  std::string method = "GET";
  std::string url;          // "http://10.0.0.5:8080/health", "https://..."
  std::string unix_socket;  // if set, this socket path is dialled instead of the URL's host
  std::map<std::string, std::vector<std::string>> headers;
  std::string body;
  ClientTls tls;
  Duration timeout{};              // covers the whole request
  std::uint64_t answer_limit = 0;  // the response body is truncated to this many bytes
  /// Set for Consul, Vault and identity providers. Follows redirects and uses the proxy from the environment.
  bool to_service = false;
};
/// Event: the response, or an error.
struct HttpAnswered {
  WorkToken token;
  std::uint16_t status = 0;
  std::map<std::string, std::string> headers;  // names in lower case
  std::string body;
  std::string error;  // in Go's format: "dial tcp 10.0.0.5:8080: connect: connection refused"
  ErrorCode code{};
};
/// Effect: open a TCP connection and close it. Answered by TcpConnected.
struct ConnectTcp {
  WorkToken token;
  std::string address;  // "10.0.0.5:5432", "db.example:5432"
  Duration timeout{};
};
struct TcpConnected {
  WorkToken token;
  std::string error;  // empty if the connection succeeded
  ErrorCode code{};
};

BOOST_DESCRIBE_STRUCT(ClientTls, (), (ca_file, ca_path, cert_file, key_file, server_name, skip_verify, ca_pem))
BOOST_DESCRIBE_STRUCT(CallHttp, (),
                      (token, method, url, unix_socket, headers, body, tls, timeout, answer_limit, to_service))
BOOST_DESCRIBE_STRUCT(HttpAnswered, (), (token, status, headers, body, error, code))
BOOST_DESCRIBE_STRUCT(ConnectTcp, (), (token, address, timeout))
BOOST_DESCRIBE_STRUCT(TcpConnected, (), (token, error, code))

}  // namespace core::world
