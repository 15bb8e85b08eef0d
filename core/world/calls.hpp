// What the agent asks of others over HTTP and TCP: Consul, and the services whose health it checks.
//
// These are pieces of work like those of work.hpp: numbered by whoever asks, and answered once, by the event named
// beside them, unless EndWork came first.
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

/// How a server is known by its certificate, and this agent by its own. Paths of PEM files; empty: the system's
/// authorities, and no certificate.
struct ClientTls {
  std::string ca_file;
  std::string ca_path;
  std::string cert_file;
  std::string key_file;
  std::string server_name;  // empty: the host of the URL; "*": any name that the authority has signed
  bool skip_verify = false;
  std::string ca_pem;  // authorities themselves, beside those of the files
};
/// Effect: one HTTP request over a connection of its own. Redirects are answers like others, unless `to_service`.
/// Answered by HttpAnswered.
struct CallHttp {
  WorkToken token;
  std::string method = "GET";
  std::string url;          // "http://10.0.0.5:8080/health", "https://..."
  std::string unix_socket;  // a path: dialled in place of the URL's host
  std::map<std::string, std::vector<std::string>> headers;
  std::string body;
  ClientTls tls;
  Duration timeout{};              // for all of it
  std::uint64_t answer_limit = 0;  // bytes of the answer's body; the rest is neither waited for nor told
  /// It goes to Consul, Vault or an identity provider: redirects are followed, and the environment's proxy is used.
  bool to_service = false;
};
/// Event: the answer, or why there is none.
struct HttpAnswered {
  WorkToken token;
  std::uint16_t status = 0;
  std::map<std::string, std::string> headers;  // names in lower case
  std::string body;
  std::string error;  // in Go's words: "dial tcp 10.0.0.5:8080: connect: connection refused"
  ErrorCode code{};
};
/// Effect: connect, and hang up. Answered by TcpConnected.
struct ConnectTcp {
  WorkToken token;
  std::string address;  // "10.0.0.5:5432", "db.example:5432"
  Duration timeout{};
};
struct TcpConnected {
  WorkToken token;
  std::string error;  // empty: somebody listens there
};

BOOST_DESCRIBE_STRUCT(ClientTls, (), (ca_file, ca_path, cert_file, key_file, server_name, skip_verify, ca_pem))
BOOST_DESCRIBE_STRUCT(CallHttp, (),
                      (token, method, url, unix_socket, headers, body, tls, timeout, answer_limit, to_service))
BOOST_DESCRIBE_STRUCT(HttpAnswered, (), (token, status, headers, body, error, code))
BOOST_DESCRIBE_STRUCT(ConnectTcp, (), (token, address, timeout))
BOOST_DESCRIBE_STRUCT(TcpConnected, (), (token, error))

}  // namespace core::world
