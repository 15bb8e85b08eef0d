#include "io-real/net/http/connection.hpp"

#include <algorithm>
#include <boost/asio/post.hpp>
#include <chrono>
#include <ctime>
#include <utility>

#include <boost/asio/post.hpp>
#include "io-real/net/farewell.hpp"

#include "io-real/net/http/response.hpp"
#include "io-real/net/http/tls_relay.hpp"
#include "io-real/net/http/websocket.hpp"

namespace io_real::net::http {
namespace asio = boost::asio;
namespace world = core::world;

namespace {

constexpr const char* too_many_uploads = "503 Service Unavailable: too many concurrent uploads, try again later";
constexpr std::size_t max_paused_bytes = std::size_t{4} << 20;

}  // namespace

Connection::Connection(std::shared_ptr<HttpShop> shop, Socket socket, Peer peer, ConnectionLimit::Place place)
    : shop_(std::move(shop)),
      socket_(std::move(socket)),
      peer_(std::move(peer)),
      timer_(socket_.get_executor()),
      place_(std::move(place)) {
  if (shop_->tls && !peer_.is_task) tls_ = std::make_unique<TlsChannel>(shop_->tls, TlsChannel::Side::accepts);
}

Connection::~Connection() {
  hold_bytes(0);
  shop_->connections.erase(this);
}

void Connection::begin() {
  shop_->connections.emplace(this, weak_from_this());
  set_timer();
  wait_to_read();
}

void Connection::wait_to_read() {
  if (over_ || reading_ || peer_done_) return;
  const bool is_busy = request_ || !outbox_.empty();
  if (is_busy && input_.size() >= shop_->limits.ahead_bytes) return;  // resumed when the answer is out
  reading_ = true;
  socket_.async_wait(Socket::wait_read, [self = shared_from_this()](boost::system::error_code error) {
    self->reading_ = false;
    if (!self->over_ && error != asio::error::operation_aborted) self->read();
  });
}

void Connection::read() {
  const auto result = read_some(socket_.native_handle(), shop_->buffer.data(), shop_->buffer.size());
  switch (result.attempt) {
    case Attempt::blocked:
      break;
    case Attempt::failed:
      return end();
    case Attempt::ended:
      return peer_sends_no_more();
    case Attempt::done:
      take_in({shop_->buffer.data(), result.count});
  }
  wait_to_read();
}

void Connection::take_in(std::string_view bytes) {
  if (!tls_) {
    if (close_after_) return;
    input_.append(bytes);
    return parse();
  }
  const bool was_open = tls_->is_open();
  if (!was_open && bytes.front() >= 'A' && bytes.front() <= 'Z') {  // no record of TLS begins so
    tls_.reset();
    close_after_ = true;
    return write("HTTP/1.0 400 Bad Request\r\n\r\nClient sent an HTTP request to an HTTPS server.\n");
  }
  std::string plain;
  const auto taken = tls_->take(bytes, plain);
  if (std::string answer = tls_->outgoing(); !answer.empty()) {
    outbox_.append(std::move(answer));
    flush();
  }
  if (!taken) return was_open ? end() : refuse_handshake(taken.error());
  if (over_) return;
  if (!was_open && tls_->is_open()) set_timer();
  if (!close_after_ && !plain.empty()) {
    input_ += plain;
    parse();
  }
  if (tls_->has_ended() && !over_) peer_sends_no_more();
}

void Connection::refuse_handshake(const std::string& why) {
  shop_->report(world::ConnectionRefused{world::Listener::http, peer_.address, "TLS handshake error: " + why});
  // What TLS says of it is on its way: closing at once could lose it.
  boost::system::error_code ignored;
  socket_.cancel(ignored);
  say_farewell(std::move(socket_));
  end();
}

void Connection::report_body_parts() {
  constexpr std::size_t max_parts_in_flight = 8;
  while (!over_ && request_ && reader_ && parts_in_flight_ < max_parts_in_flight) {
    input_.erase(0, reader_->take(input_));
    if (reader_->state() == RequestReader::State::refused) {
      cancel_request();
      return refuse(reader_->refusal(), std::string(reader_->why()));
    }
    if (reader_->state() != RequestReader::State::complete && reader_->body_bytes() < slice_bytes) return;
    std::string part = reader_->take_body();
    if (part.empty()) reader_.reset();
    ++parts_in_flight_;
    shop_->report(world::ApiReceived{*request_, std::move(part)});
  }
}

void Connection::parse() {
  if (admission_ == Admission::in_parts) return report_body_parts();
  // Whoever asks and asks, and takes no answer, would have them all kept here.
  while (!over_ && !request_ && !close_after_ && !input_.empty() && outbox_.empty()) {
    if (!reader_) {
      // Empty lines before a request are skipped (RFC 9112 §2.2).
      const auto first = input_.find_first_not_of("\r\n");
      input_.erase(0, first);
      if (input_.empty()) break;
      reader_ = std::make_unique<RequestReader>(shop_->limits.header_bytes, shop_->limits.body_bytes,
                                                shop_->limits.large_body);
      continued_ = false;
      admission_ = Admission::unasked;
    }
    const bool had_head = reader_->state() == RequestReader::State::in_body;
    const auto taken = reader_->take(input_);
    input_.erase(0, taken);
    const auto state = reader_->state();
    if (state == RequestReader::State::complete) {
      auto request = reader_->finish();
      reader_.reset();
      begun_ = false;
      if (const std::string why = admission_ == Admission::given ? "" : shop_->too_many(peer_, request); !why.empty()) {
        hold_bytes(0);
        refuse_for_now(request, why);
        continue;
      }
      ask(std::move(request));
      break;
    }
    if (state == RequestReader::State::refused) return refuse(reader_->refusal(), std::string(reader_->why()));
    if (input_.size() > shop_->limits.header_bytes) return refuse(431, {});
    const std::size_t unannounced = shop_->limits.unannounced_body_bytes;
    if (admission_ == Admission::unasked && unannounced != 0 && reader_->expected_body_bytes() > unannounced)
      return announce();
    if (!hold_bytes(admission_ == Admission::given ? reader_->expected_body_bytes() : reader_->body_bytes()))
      return refuse(503, too_many_uploads);
    if (state == RequestReader::State::in_body && !had_head) body_began_ = std::chrono::steady_clock::now();
    if (!continued_ && reader_->expects_continue()) {
      continued_ = true;
      write("HTTP/1.1 100 Continue\r\n\r\n");
    }
    // A head has one deadline from its first byte on; a body only has to move.
    if (!begun_ || had_head || state == RequestReader::State::in_body) {
      begun_ = true;
      set_timer();
    }
    break;  // it wants more bytes
  }
}

void Connection::announce() {
  HttpRequest head = reader_->head();
  if (const std::string why = shop_->too_many(peer_, head); !why.empty()) {
    reader_.reset();
    input_.clear();
    return refuse_for_now(head, why);
  }
  hold_bytes(0);
  head.headers.erase(world::body_parts_header);
  if ((head.method == "PUT" || head.method == "POST") &&
      head.target.substr(0, head.target.find('?')) == shop_->limits.large_body.path)
    head.headers[world::body_parts_header] = "0";
  admission_ = Admission::awaited;
  request_ = announced_ = ++shop_->last_request;
  writer_.expect_refusal();
  shop_->waiting.emplace(*request_, shared_from_this());
  set_timer();
  shop_->report(world::ApiRequested{*request_, std::move(head.method), std::move(head.target), std::move(head.headers),
                                    "", peer_.is_task, true, peer_.is_task ? "" : peer_.address.text()});
}

void Connection::take_admission(world::ApiAnswered answer) {
  admission_ = Admission::given;
  if (answer.status != 100) {
    reader_.reset();
    input_.clear();
    close_after_ = true;
    return this->answer(std::move(answer));
  }
  if (answer.more) {
    admission_ = Admission::in_parts;
  } else {
    shop_->waiting.erase(*std::exchange(request_, std::nullopt));
    if (!hold_bytes(reader_->expected_body_bytes())) return refuse(503, too_many_uploads);
    reader_->reserve_body();
  }
  begun_ = true;
  body_began_ = std::chrono::steady_clock::now();
  if (!std::exchange(continued_, true) && reader_->expects_continue()) write("HTTP/1.1 100 Continue\r\n\r\n");
  set_timer();
  parse();
  if (peer_done_ && !request_ && outbox_.empty()) return end();
  wait_to_read();
}

void Connection::ask(HttpRequest request) {
  request_ = admission_ == Admission::given ? announced_ : ++shop_->last_request;
  hold_bytes(request.body.size());
  writer_.expect(request);
  const bool is_as_new_ones = peer_.is_task || (tls_ != nullptr) == (shop_->tls != nullptr);
  close_after_ = !request.keep_alive || !request.chunks_understood || !is_as_new_ones;
  upgrade_.reset();
  if (request.headers.contains("sec-websocket-key"))
    upgrade_ = HttpRequest{request.method, request.target, request.headers};
  shop_->waiting.emplace(*request_, shared_from_this());
  set_timer();
  if (auto file = shop_->files && !peer_.is_task ? shop_->files(request) : std::nullopt) {
    // Not from within parse(), which answer() calls for the next request.
    return boost::asio::post(socket_.get_executor(), [self = shared_from_this(), found = std::move(*file)]() mutable {
      if (self->request_) self->answer(std::move(found));
    });
  }
  const bool has_handshake = upgrade_ && wants_token_handshake(request.target);
  world::ApiRequested asked{*request_,
                            std::move(request.method),
                            std::move(request.target),
                            std::move(request.headers),
                            std::move(request.body),
                            peer_.is_task};
  if (!peer_.is_task) asked.remote_address = peer_.address.text();
  if (!has_handshake) return shop_->report(std::move(asked));
  boost::asio::post(socket_.get_executor(), [self = shared_from_this(), later = std::move(asked)]() mutable {
    if (!self->over_ && self->request_) self->become_websocket(std::move(later));
  });
}

void Connection::refuse_for_now(const HttpRequest& request, const std::string& why) {
  close_after_ = !request.keep_alive || !request.chunks_understood || peer_.health_only;
  write(to_bytes({.status = 429,
                  .headers = {{"Content-Type", "text/plain; charset=utf-8"}, {"Retry-After", "1"}},
                  .content_length = why.size(),
                  .keep_alive = !close_after_,
                  .date = std::time(nullptr)}) +
        (request.method == "HEAD" ? "" : why));
}

void Connection::refuse(std::uint16_t status, const std::string& text) {
  hold_bytes(0);
  reader_.reset();
  input_.clear();
  close_after_ = true;
  write(refusal(status, text, std::time(nullptr)));
}

void Connection::become_websocket(std::optional<world::ApiRequested> after_handshake) {
  const auto self = shared_from_this();
  const world::RequestId request = *std::exchange(request_, std::nullopt);
  hold_bytes(0);
  over_ = true;
  timer_.cancel();
  boost::system::error_code ignored;
  socket_.cancel(ignored);
  shop_->waiting.erase(request);
  PlainSocket socket = std::move(socket_);
  if (tls_) socket = relay_tls(std::move(socket), std::move(tls_), nullptr);
  const auto websocket = std::make_shared<WebSocket>(shop_, request, std::move(socket), std::move(place_));
  shop_->web_sockets.emplace(request, websocket);
  websocket->accept(upgrade_->target, upgrade_->headers, std::move(after_handshake));
}

void Connection::answer(world::ApiAnswered answer) {
  if (over_) return;
  if (admission_ == Admission::awaited || admission_ == Admission::in_parts) return take_admission(std::move(answer));
  if (answer.status == 101 && upgrade_) return become_websocket();
  const bool more = answer.more;
  std::string bytes = writer_.begin(std::move(answer), {.default_headers = shop_->response_headers,
                                                        .gzip_from_bytes = shop_->limits.gzip_from_bytes,
                                                        .keep_alive = !close_after_});
  if (writer_.has_slices()) return write(std::move(bytes));
  if (!more) answered_in_full();
  write(std::move(bytes));
  if (!request_) parse();
  wait_to_read();
}

void Connection::queue_slice() {
  shop_->slicing.push_back(weak_from_this());
  if (shop_->slicing.size() == 1) post_slice(socket_.get_executor(), shop_);
}

// Asio polls the sockets between two of these handlers.
void Connection::post_slice(const Socket::executor_type& executor, std::shared_ptr<HttpShop> shop) {
  asio::post(executor, [executor, shop = std::move(shop)]() mutable {
    if (const auto first = shop->slicing.front().lock()) first->send_slice();
    shop->slicing.pop_front();
    if (!shop->slicing.empty()) post_slice(executor, std::move(shop));
  });
}

void Connection::send_slice() {
  if (over_ || !writer_.has_slices() || !outbox_.empty()) return;
  std::string bytes = writer_.next_slice();
  if (!writer_.has_slices() && request_) answered_in_full();
  write(std::move(bytes));
  if (!request_) parse();
  wait_to_read();
}

void Connection::stream(world::ApiStreamed streamed) {
  if (over_) return;
  if (admission_ == Admission::in_parts) {
    --parts_in_flight_;
    report_body_parts();
    return wait_to_read();
  }
  // A chunked body is incomplete without its last chunk. Any other ends with the connection, so only a reset tells.
  if (streamed.is_cut && !writer_.is_chunked()) {
    boost::system::error_code ignored;
    socket_.set_option(asio::socket_base::linger(true, 0), ignored);
    return end();
  }
  close_after_ = close_after_ || streamed.is_cut;
  std::string bytes = streamed.is_cut ? "" : writer_.part(std::move(streamed.bytes), !streamed.more);
  if (!streamed.more)
    answered_in_full();
  else if (!bytes.empty())
    ++untold_;
  write(std::move(bytes));
  if (!request_) parse();
  wait_to_read();
}

// Whoever streams a long answer sends the next part when the last ones are out, or else all of it would wait here.
void Connection::tell_what_is_out() {
  for (; untold_ > 0 && request_; --untold_) shop_->report(world::ApiReceived{*request_, ""});
}

void Connection::answered_in_full() {
  untold_ = 0;
  hold_bytes(0);
  shop_->waiting.erase(*request_);
  request_.reset();
  writer_.finish();
  served_ = true;
  if (peer_done_) close_after_ = true;
}

void Connection::write(std::string bytes) {
  if (tls_ && !tls_->is_open()) return;
  outbox_.append(tls_ ? tls_->seal(bytes) : std::move(bytes));
  if (outbox_.size() > shop_->limits.send_queue_bytes && request_) return end();
  flush();
}

void Connection::flush() {
  if (over_ || writing_) return;
  int error = 0;
  switch (outbox_.write_to(socket_.native_handle(), error)) {
    case Attempt::done:
      if (writer_.has_slices()) {
        queue_slice();
        return expire(shop_->limits.progress_timeout);
      }
      tell_what_is_out();
      if (close_after_ && !request_ && !reader_) {
        over_ = true;
        timer_.cancel();
        boost::system::error_code ignored;
        socket_.cancel(ignored);
        if (tls_) {
          outbox_.append(tls_->farewell());
          outbox_.write_to(socket_.native_handle(), error);
        }
        return say_farewell(std::move(socket_));
      }
      return set_timer();
    case Attempt::blocked:
      writing_ = true;
      set_timer();
      return socket_.async_wait(Socket::wait_write, [self = shared_from_this()](boost::system::error_code stopped) {
        self->writing_ = false;
        if (stopped != asio::error::operation_aborted) self->flush();
        if (self->over_ || !self->outbox_.empty()) return;
        self->parse();
        self->wait_to_read();
      });
    case Attempt::ended:
    case Attempt::failed:
      return end();
  }
}

void Connection::peer_sends_no_more() {
  peer_done_ = true;
  if (!request_) {
    if (outbox_.empty()) return end();
    close_after_ = true;
    reader_.reset();
    return;
  }
  // Some clients close their half and wait for the answer ("printf ... | nc -N"); most have hung up.
  expire(shop_->limits.half_closed_grace);
}

void Connection::cancel_request() {
  if (!request_) return;
  const auto request = *std::exchange(request_, std::nullopt);
  const auto self = shared_from_this();
  shop_->waiting.erase(request);
  if (!shop_->stopping) shop_->report(world::ApiCancelled{request});
}

void Connection::end() {
  if (over_) return;
  const auto self = shared_from_this();
  over_ = true;
  boost::system::error_code ignored;
  socket_.close(ignored);
  timer_.cancel();
  place_.reset();
  hold_bytes(0);
  cancel_request();
}

void Connection::stop() {
  const auto self = shared_from_this();
  cancel_request();
  reader_.reset();
  input_.clear();
  close_after_ = true;
  flush();
}

void Connection::set_timer() {
  const auto& limits = shop_->limits;
  if (over_) return;
  if (tls_ && !tls_->is_open())
    return expire(limits.handshake_timeout > core::Duration{} ? std::optional(limits.handshake_timeout) : std::nullopt);
  // The reader of a stream may pause for any time. The agent paces its streams, so little waits for such a reader.
  const bool may_pause = writer_.is_streamed() && !shop_->stopping && outbox_.size() <= max_paused_bytes;
  if (!outbox_.empty()) return may_pause ? expire(std::nullopt) : expire(limits.progress_timeout);
  if (request_) return peer_done_ ? expire(limits.half_closed_grace) : expire(std::nullopt);
  if (reader_ && reader_->state() == RequestReader::State::in_body) return expire(body_patience());
  expire(begun_ || !served_ ? limits.header_timeout : limits.idle_timeout);
}

core::Duration Connection::body_patience() const {
  const auto& limits = shop_->limits;
  const auto paid =
      std::chrono::seconds(reader_->body_bytes() / std::max<std::size_t>(limits.body_bytes_per_second, 1));
  const core::Duration left = limits.progress_timeout + paid - (std::chrono::steady_clock::now() - body_began_);
  return std::clamp(left, core::Duration{}, limits.progress_timeout);
}

void Connection::expire(std::optional<core::Duration> patience) {
  // An expiry that is queued already still comes: timed_out() looks at the clock.
  timer_.expires_at(patience ? std::chrono::steady_clock::now() + *patience
                             : std::chrono::steady_clock::time_point::max());
  if (!patience) return;
  timer_.async_wait([self = shared_from_this()](boost::system::error_code stopped) {
    if (!stopped) self->timed_out();
  });
}

void Connection::timed_out() {
  if (over_ || timer_.expiry() > std::chrono::steady_clock::now()) return;
  // Half a request deserves a word; silence and stuck answers do not.
  if (begun_ && !request_ && outbox_.empty()) return refuse(408, {});
  end();
}

}  // namespace io_real::net::http
