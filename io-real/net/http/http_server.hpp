// The HTTP server under the agent's API: requests become ApiRequested, ApiAnswered and ApiStreamed go back.
#pragma once

#include <cstddef>
#include <expected>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "core/base/time.hpp"
#include "io-real/net/http/request_reader.hpp"
#include "io-real/net/report.hpp"
#include "io-real/net/tls_context.hpp"

namespace io_real::net::http {

struct HttpLimits {
  std::size_t connections_per_ip = 100;  // limits.http_max_conns_per_client; 0: any number
  std::size_t requests_per_second = 0;   // of one address: limits.http_max_requests_per_second; 0: any
  std::size_t connections = 16384;       // together
  // Operators' health checks come from the agent's own machine, and are answered however busy it is: past the limits
  // above there are so many connections more for requests to this path alone.
  std::string health_path{};  // empty: none
  std::size_t health_connections = 16;
  std::size_t header_bytes = 64 * 1024;       // request line and headers
  std::size_t body_bytes = 32 * 1024 * 1024;  // of a request
  // A larger body is read only after the machine has seen its head and let it in (world::ApiRequested); 0: any.
  std::size_t unannounced_body_bytes = 0;
  LargeBody large_body;                             // of those for one path
  std::size_t bodies_bytes = 256 * 1024 * 1024;     // of all requests under way, beside one large one
  std::size_t ahead_bytes = 64 * 1024;              // taken in behind a request that is not answered yet
  std::size_t send_queue_bytes = 64 * 1024 * 1024;  // unsent bytes of streams; past it the connection is closed
  std::size_t gzip_from_bytes = 1024;               // smaller answers are not worth compressing
  core::Duration handshake_timeout = std::chrono::seconds(5);  // of TLS: limits.https_handshake_timeout; 0: any
  core::Duration header_timeout = std::chrono::seconds(5);     // for the first request's head, or a begun one
  core::Duration idle_timeout = std::chrono::seconds(120);     // between requests; Go's client keeps one 90 s
  core::Duration progress_timeout = std::chrono::seconds(30);  // a body or an answer that does not move
  // After that time a body has to have come at this rate: one that trickles would be here for ever.
  std::size_t body_bytes_per_second = 8 * 1024;
  core::Duration half_closed_grace = std::chrono::seconds(1);  // a peer that sends no more may wait this long
};

/// Gives the answer to a request for a file that never changes, which is then not reported. Nothing: it is for the API.
using StaticFiles = std::function<std::optional<core::world::ApiAnswered>(const HttpRequest& request)>;

/// Runs on the loop's thread. A request that waits for its answer (a long poll) has no timeout here.
class HttpServer {
 public:
  struct Config {
    std::vector<core::Address> addresses;  // port 0: any free one
    HttpLimits limits;
    std::map<std::string, std::string> response_headers{};  // of all answers that have no such header themselves
    StaticFiles files{};                                    // null: there are none
    bool binds_absent = false;                              // see allow_absent_address()
  };

  /// Binds. The error is Go's: "listen tcp 127.0.0.1:4646: bind: address already in use".
  static std::expected<std::unique_ptr<HttpServer>, std::string> open(boost::asio::io_context& context, Config config,
                                                                      Report report);
  ~HttpServer();

  /// Where it listens, in the order of the configuration, with the real ports.
  std::vector<core::Address> addresses() const;
  /// Accepts from now on.
  void start();
  /// What connections that are made from now on speak TLS with; null: they are plain. Of the older ones, those that are
  /// not what new ones are answer one request more.
  void use(TlsContext tls);

  /// Takes requests of a task, too, at `socket`, a Unix socket that listens. One that was there for it gives way.
  void listen_for(const core::world::TaskKey& task, int socket);
  void close_for(const core::world::TaskKey& task);

  /// Answers. Nothing happens when whoever asked has gone.
  void carry_out(core::world::ApiAnswered answer);
  void carry_out(core::world::ApiStreamed streamed);

  /// Accepts no more, and closes every connection once its answers are out. Reports nothing any more.
  void stop();

 private:
  struct Impl;
  explicit HttpServer(std::unique_ptr<Impl> impl);
  std::unique_ptr<Impl> impl_;
};

}  // namespace io_real::net::http
