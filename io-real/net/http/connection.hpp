// One HTTP connection: requests in, one at a time, answers out. Used by HttpServer only.
//
// Invariant: at most one request waits for its answer. While it does, bytes behind it are only kept
// (pipelining), and reading goes on to notice the peer hanging up.
#pragma once

#include <chrono>
#include <functional>
#include <memory>
#include <optional>
#include <string>

#include <boost/asio/generic/stream_protocol.hpp>
#include <boost/asio/steady_timer.hpp>

#include "io-real/net/connection_limit.hpp"
#include "io-real/net/http/http_server.hpp"
#include "io-real/net/http/request_reader.hpp"
#include "io-real/net/http/response_writer.hpp"
#include "io-real/net/http/shop.hpp"
#include "io-real/net/outbox.hpp"
#include "io-real/net/tls_channel.hpp"

namespace io_real::net::http {

class Connection : public std::enable_shared_from_this<Connection> {
 public:
  using Socket = boost::asio::generic::stream_protocol::socket;

  Connection(std::shared_ptr<HttpShop> shop, Socket socket, Peer peer, ConnectionLimit::Place place);
  ~Connection();

  void begin();
  void answer(core::world::ApiAnswered answer);
  void stream(core::world::ApiStreamed streamed);
  /// Closes once the answers given so far are out.
  void stop();

 private:
  void wait_to_read();
  void read();
  void take_in(std::string_view bytes);
  void refuse_handshake(const std::string& why);
  /// Reads requests out of what has come, until one waits for its answer.
  void parse();
  void ask(HttpRequest request);
  void refuse_for_now(const HttpRequest& request, const std::string& why);
  /// Asks the machine whether the body may come. Its answer goes to take_admission().
  void announce();
  void take_admission(core::world::ApiAnswered answer);
  void report_body_parts();
  /// False if all bodies together would be too much.
  bool hold_bytes(std::size_t bytes) { return shop_->hold(body_share_, bytes); }
  /// Connections send their slices in turns, so that a request waits for one slice, and not for one of each.
  void queue_slice();
  static void post_slice(const Socket::executor_type& executor, std::shared_ptr<HttpShop> shop);
  void send_slice();
  void refuse(std::uint16_t status, const std::string& text);
  void answered_in_full();
  void write(std::string bytes);
  void flush();
  void peer_sends_no_more();
  /// Tells core that nobody waits any more.
  void cancel_request();
  void tell_what_is_out();
  /// `after_handshake`: the request that is reported once the first message has brought its token.
  void become_websocket(std::optional<core::world::ApiRequested> after_handshake = {});
  void end();
  void set_timer();
  void expire(std::optional<core::Duration> patience);
  core::Duration body_patience() const;
  void timed_out();

  std::shared_ptr<HttpShop> shop_;
  Socket socket_;
  Peer peer_;
  boost::asio::steady_timer timer_;
  ConnectionLimit::Place place_;
  BodyShare body_share_;
  std::chrono::steady_clock::time_point body_began_{};  // to come
  std::string input_;                                   // not read by reader_ yet
  Outbox outbox_;
  std::unique_ptr<TlsChannel> tls_;  // null: plain
  std::unique_ptr<RequestReader> reader_;
  std::optional<core::world::RequestId> request_;  // the one that waits
  std::optional<HttpRequest> upgrade_;             // the same, where it asks for a websocket
  enum class Admission { unasked, awaited, given, in_parts };
  Admission admission_ = Admission::unasked;  // of the body that reader_ reads
  core::world::RequestId announced_;
  std::size_t parts_in_flight_ = 0;  // of the body, reported and not acknowledged
  ResponseWriter writer_;
  std::size_t untold_ = 0;    // parts of a streamed answer of which core has not heard that they are out
  bool close_after_ = false;  // nothing is read behind the request under way
  bool continued_ = false;
  bool begun_ = false;      // bytes of the next request have come
  bool served_ = false;     // a request has been answered
  bool reading_ = false;    // a wait for bytes is under way
  bool writing_ = false;    // a wait for room is under way
  bool peer_done_ = false;  // the peer has closed its half
  bool over_ = false;
};

}  // namespace io_real::net::http
