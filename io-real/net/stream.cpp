#include "io-real/net/stream.hpp"

#include <chrono>

#include <netinet/tcp.h>
#include <boost/asio/post.hpp>

#include "core/world/stream_options.hpp"
#include "io-real/net/endpoint.hpp"
#include "io-real/net/farewell.hpp"
#include "io-real/net/go_error.hpp"

namespace io_real::net {
namespace asio = boost::asio;
namespace world = core::world;
using asio::ip::tcp;

namespace {

// How long what was sent before CloseStream may take to get out.
constexpr std::chrono::seconds close_patience{10};
// How many chunks one stream reads before the others and the agent get their turn.
constexpr int read_burst = 4;
// The first byte of a connection says that TLS follows: Nomad's own number for it.
constexpr char tls_byte = 4;

}  // namespace

Stream::Stream(std::shared_ptr<StreamShop> shop, world::StreamId id, tcp::socket socket, ConnectionLimit::Place place)
    : shop_(std::move(shop)),
      id_(id),
      socket_(std::move(socket)),
      timer_(socket_.get_executor()),
      place_(std::move(place)) {}

void Stream::connect(const core::Address& to, bool tls) {
  wants_tls_ = tls;
  if (!to.is_set()) return fail("connect: no address");
  const auto endpoint = tcp_endpoint(to);
  boost::system::error_code error;
  socket_.open(endpoint.protocol(), error);
  if (error) return fail("socket: " + go_error(error.value()));
  set_stream_options(socket_);
  socket_.async_connect(endpoint,
                        [self = shared_from_this()](boost::system::error_code result) { self->connected(result); });
  expire_after(shop_->limits.connect_timeout);
}

void Stream::connected(boost::system::error_code error) {
  if (over_) return;
  if (error) return fail("connect: " + go_error(error.value()));
  timer_.expires_at(std::chrono::steady_clock::time_point::max());
  connected_ = true;
  if (!closing_) {
    if (!shop_->silent) shop_->report(world::StreamConnected{id_});
  } else {
    expire_after(close_patience);
  }
  if (wants_tls_ && !closing_) begin_tls();
  if (over_) return;
  begin(false);
  flush();
}

void Stream::begin_tls() {
  // It may have been taken away since core asked for it.
  if (!shop_->tls) return fail("tls: this agent has no certificate for RPC (tls.rpc)");
  tls_ = std::make_unique<TlsChannel>(shop_->tls, TlsChannel::Side::connects);
  outbox_.append(tls_byte + tls_->outgoing());
  expire_after(shop_->limits.connect_timeout);
}

void Stream::begin(bool may_be_tls) {
  connected_ = true;
  may_be_tls_ = may_be_tls;
  // HTTP connections do not get this option, because it also ends a connection whose reader has paused.
  const unsigned milliseconds = std::chrono::milliseconds(world::unacknowledged_timeout).count();
  ::setsockopt(socket_.native_handle(), IPPROTO_TCP, TCP_USER_TIMEOUT, &milliseconds, sizeof milliseconds);
  wait_to_read();
}

void Stream::wait_to_read() {
  if (shop_->intake->is_shut())
    return shop_->intake->when_open([self = shared_from_this()] {
      if (!self->over_) self->wait_to_read();
    });
  socket_.async_wait(tcp::socket::wait_read, [self = shared_from_this()](boost::system::error_code error) {
    if (!self->over_ && error != asio::error::operation_aborted && self->read()) self->wait_to_read();
  });
}

void Stream::read_now() {
  if (connected_ && !over_ && !closing_) read(true);
}

bool Stream::read(bool is_urgent) {
  for (int i = 0; i < read_burst && (is_urgent || !shop_->intake->is_shut()); ++i) {
    const auto result = read_some(socket_.native_handle(), shop_->buffer.data(), shop_->buffer.size());
    if (result.attempt == Attempt::blocked) break;
    if (result.attempt == Attempt::failed) {
      fail("read: " + go_error(result.error));
      return false;
    }
    if (result.attempt == Attempt::ended) {
      // A peer that only closed its half may still read what core sent before its CloseStream.
      if (!closing_) fail("EOF");
      return false;
    }
    if (!closing_ && !take_in({shop_->buffer.data(), result.count})) return false;
    if (result.count < shop_->buffer.size()) break;  // that was all there is; the wait tells of more
  }
  return true;
}

bool Stream::take_in(std::string_view bytes) {
  if (std::exchange(may_be_tls_, false) && bytes.front() == tls_byte && shop_->tls) {
    tls_ = std::make_unique<TlsChannel>(shop_->tls, TlsChannel::Side::accepts);
    bytes.remove_prefix(1);
  }
  if (tls_) return take_in_tls(bytes);
  shop_->report(world::StreamReceived{id_, std::string(bytes)});
  return true;
}

bool Stream::take_in_tls(std::string_view bytes) {
  std::string plain;
  const auto taken = tls_->take(bytes, plain);
  if (std::string answer = tls_->outgoing(); !answer.empty()) {
    outbox_.append(std::move(answer));
    schedule_flush();
  }
  if (!secured_ && tls_->is_open()) {
    secured_ = true;
    timer_.expires_at(std::chrono::steady_clock::time_point::max());
    shop_->report(world::StreamSecured{id_, tls_->names(), tls_->problem(), tls_->chain()});
  }
  for (std::size_t at = 0; at < plain.size(); at += max_read_bytes)
    shop_->report(world::StreamReceived{id_, plain.substr(at, max_read_bytes)});
  if (!taken)
    fail_in_tls(taken.error());
  else if (tls_->has_ended())
    fail("EOF");
  return !over_;
}

// The other side is told by TLS itself.
void Stream::fail_in_tls(const std::string& reason) {
  int ignored = 0;
  outbox_.write_to(socket_.native_handle(), ignored);
  if (!secured_ && !wants_tls_ && !shop_->silent) {
    boost::system::error_code gone;
    const auto peer = socket_.remote_endpoint(gone);
    const core::Address from = gone ? core::Address{} : address_of(peer.address(), peer.port());
    shop_->report(world::ConnectionRefused{world::Listener::rpc, from, "failed TLS handshake: " + reason});
  }
  boost::system::error_code error;
  socket_.cancel(error);
  say_farewell(std::move(socket_));
  fail(reason);
}

void Stream::send(std::string bytes) {
  if (tls_ && !tls_->is_open()) return;
  outbox_.append(tls_ ? tls_->seal(bytes) : std::move(bytes));
  if (outbox_.size() > shop_->limits.send_queue_bytes) return fail("write: send queue is full");
  schedule_flush();
}

void Stream::schedule_flush() {
  if (!connected_ || flushing_) return;
  flushing_ = true;
  // Not at once: what the agent sends within one turn goes out in one write.
  asio::post(socket_.get_executor(), [self = shared_from_this()] {
    self->flushing_ = false;
    self->flush();
  });
}

void Stream::flush() {
  if (over_ || flushing_) return;
  int error = 0;
  switch (outbox_.write_to(socket_.native_handle(), error)) {
    case Attempt::done:
      if (closing_) finish();
      return;
    case Attempt::blocked:
      flushing_ = true;
      return socket_.async_wait(tcp::socket::wait_write,
                                [self = shared_from_this()](boost::system::error_code stopped) {
                                  self->flushing_ = false;
                                  if (stopped != asio::error::operation_aborted) self->flush();
                                });
    case Attempt::ended:
    case Attempt::failed:
      return fail("write: " + go_error(error));
  }
}

void Stream::close() {
  if (over_ || closing_) return;
  closing_ = true;
  shop_->forget(id_);
  if (tls_) outbox_.append(tls_->farewell());
  if (connected_) {
    expire_after(close_patience);
    schedule_flush();
  } else if (outbox_.empty()) {
    fail({});
  }
}

void Stream::expire_after(core::Duration patience) {
  timer_.expires_after(patience);
  timer_.async_wait([self = shared_from_this()](boost::system::error_code error) {
    // An expiry that was queued before the timer was set anew still comes: look at the clock.
    if (!error && self->timer_.expiry() <= std::chrono::steady_clock::now()) self->fail("i/o timeout");
  });
}

void Stream::fail(std::string reason) {
  if (over_) return;
  over_ = true;
  boost::system::error_code ignored;
  socket_.close(ignored);
  timer_.cancel();
  place_.reset();
  if (closing_) return;
  shop_->forget(id_);
  if (!shop_->silent) shop_->report(world::StreamClosed{id_, std::move(reason)});
}

void Stream::finish() {
  over_ = true;
  timer_.cancel();
  place_.reset();
  // Away from the wait that still reads: the farewell waits for itself.
  boost::system::error_code ignored;
  socket_.cancel(ignored);
  say_farewell(std::move(socket_));
}

}  // namespace io_real::net
