#include "io-real/engine/call.hpp"

#include <fcntl.h>
#include <sys/stat.h>

#include <array>
#include <chrono>
#include <deque>
#include <optional>
#include <string_view>
#include <utility>

#include <boost/asio/generic/stream_protocol.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/local/stream_protocol.hpp>
#include <boost/asio/post.hpp>
#include <boost/asio/steady_timer.hpp>
#include <boost/asio/write.hpp>

#include "io-real/engine/endpoint.hpp"
#include "io-real/engine/given_paths.hpp"
#include "io-real/engine/socket_watch.hpp"
#include "io-real/host/system/fd.hpp"
#include "io-real/net/go_error.hpp"
#include "io-real/net/http/response_reader.hpp"
#include "io-real/net/tls_channel.hpp"

namespace io_real::engine {
namespace {

namespace asio = boost::asio;
namespace world = core::world;
using Error = boost::system::error_code;

constexpr std::size_t max_answer_bytes = std::size_t{64} * 1024 * 1024;
constexpr std::size_t max_path_bytes = 107;  // limit for a Unix socket path
constexpr std::size_t piece_bytes = 64 * 1024;
// Retry intervals while waiting for an engine. Retry quickly after its socket appears, because the engine starts
// listening slightly later. If the socket cannot be watched, poll at the longer interval.
constexpr std::chrono::milliseconds soon{100};
constexpr int tries_soon = 50;
constexpr std::chrono::seconds now_and_then{30};
constexpr int pieces_ahead = 8;
constexpr std::uint16_t switching_protocols = 101;

std::string request_head(const world::CallEngine& what, std::uint64_t body_bytes) {
  std::string out = what.method + ' ' + what.target + " HTTP/1.1\r\nHost: docker\r\n";
  out += what.both_ways ? "Connection: Upgrade\r\nUpgrade: tcp\r\n" : "Connection: close\r\n";
  for (const auto& [name, value] : what.headers) out += name + ": " + value + "\r\n";
  if (body_bytes > 0 || what.method == "POST") out += "Content-Length: " + std::to_string(body_bytes) + "\r\n";
  return out + "\r\n";
}

}  // namespace

class Call::Impl : public std::enable_shared_from_this<Call::Impl> {
 public:
  Impl(asio::io_context& loop, std::filesystem::path alloc_dir, world::CallEngine what, Tell tell)
      : loop_(loop),
        alloc_dir_(std::move(alloc_dir)),
        what_(std::move(what)),
        tell_(std::move(tell)),
        socket_(loop),
        resolver_(loop),
        silence_(loop),
        again_(loop),
        reader_(false, [this](std::string_view piece) { body_ += piece; }) {}

  void begin();
  void end();
  void give(const world::SendToEngine& word);

 private:
  // Wraps a completion handler so that it does nothing once the call has ended.
  template <class Then>
  auto then(Then what) {
    return [self = shared_from_this(), what = std::move(what)](const Error& error, auto&&... rest) {
      if (!self->ended_) what(*self, error, rest...);
    };
  }
  void connect();
  void connect_to(const asio::generic::stream_protocol::endpoint& address, const std::string& name);
  void on_connect_failed(const std::string& why);
  void watch();
  void try_again_in(std::chrono::nanoseconds pause);
  void begin_tls();
  void shake_hands();
  /// Returns the bytes as they go over the connection.
  std::string sealed(std::string plain) { return tls_ ? tls_->seal(plain) : std::move(plain); }
  /// Passes the next bytes of the response to `got`. A TLS error ends the call.
  void receive(void (Impl::*got)(const Error&, std::string_view));
  void send();
  void send_file_piece();
  void read();
  void take_in(const Error& error, std::string_view bytes);
  void read_stream();
  void take_from_stream(const Error& error, std::string_view bytes);
  void write_stream();
  void heard();
  void finish(std::string error, world::ErrorCode code = {});

  asio::io_context& loop_;
  std::filesystem::path alloc_dir_;
  world::CallEngine what_;
  Tell tell_;
  Endpoint endpoint_;
  asio::generic::stream_protocol::socket socket_;
  asio::ip::tcp::resolver resolver_;
  asio::steady_timer silence_;
  asio::steady_timer again_;
  std::optional<SocketWatch> watch_;
  std::optional<net::TlsChannel> tls_;
  int tries_left_ = 0;
  host::Fd file_;
  std::string out_;
  std::array<char, piece_bytes> in_;
  std::string unread_;
  net::http::ResponseReader reader_;
  std::string body_;
  bool ended_ = false;
  // State of a two-way call, after the engine has accepted the upgrade.
  bool is_stream_ = false;
  int ahead_ = pieces_ahead;
  bool reading_ = false;
  std::deque<world::SendToEngine> words_;
  std::string sent_word_;  // the first of `words_`, as it goes over the connection
  bool writing_ = false;
};

void Call::Impl::begin() {
  asio::post(loop_, [self = shared_from_this()] {
    if (self->ended_) return;
    auto endpoint = parse_endpoint(self->what_.endpoint);
    if (!endpoint) return self->finish(endpoint.error());
    self->endpoint_ = std::move(*endpoint);
    self->connect();
  });
}

void Call::Impl::end() {
  ended_ = true;
  Error ignored;
  socket_.close(ignored);
  resolver_.cancel();
  silence_.cancel();
  again_.cancel();
  if (watch_) watch_->end();
}

void Call::Impl::connect() {
  if (!what_.when_there) heard();
  if (!endpoint_.path.empty()) {
    if (endpoint_.path.size() > max_path_bytes)
      return finish("dial " + endpoint_.text() + ": connect: " + net::go_error(ENAMETOOLONG),
                    world::ErrorCode::not_connected);
    return connect_to(asio::local::stream_protocol::endpoint(endpoint_.path), endpoint_.text());
  }
  resolver_.async_resolve(
      endpoint_.host, std::to_string(endpoint_.port), then([](Impl& self, const Error& error, const auto& found) {
        if (error || found.empty())
          return self.on_connect_failed("dial tcp: lookup " + self.endpoint_.host + ": no such host");
        self.connect_to(found.begin()->endpoint(), self.endpoint_.text());
      }));
}

void Call::Impl::connect_to(const asio::generic::stream_protocol::endpoint& address, const std::string& name) {
  Error ignored;
  socket_.close(ignored);
  socket_.async_connect(address, then([name](Impl& self, const Error& error) {
                          if (error) {
                            const std::string why = "dial " + name + ": connect: " + net::go_error(error.value());
                            const bool is_own = net::is_own_shortage(error.value()) && !self.what_.when_there;
                            return is_own ? self.finish(why, world::ErrorCode::no_resources)
                                          : self.on_connect_failed(why);
                          }
                          self.watch_.reset();
                          if (self.what_.tls && self.endpoint_.path.empty()) return self.begin_tls();
                          self.send();
                        }));
}

// The files are read for each call, so renewed certificates are used without a restart. A TLS error is not
// `not_connected`, because callers answer that by waiting for the socket, which is there already.
void Call::Impl::begin_tls() {
  const auto context = net::client_context(*what_.tls);
  if (!context) return finish(context.error());
  tls_.emplace(*context, net::TlsChannel::Side::connects, net::verified_name(*what_.tls, endpoint_.host));
  shake_hands();
}

void Call::Impl::shake_hands() {
  heard();
  const auto answered = [](Impl& self, const Error& error, std::size_t count) {
    if (error) return self.finish("tls: handshake: " + error.message());
    if (const auto taken = self.tls_->take({self.in_.data(), count}, self.unread_); !taken)
      return self.finish(taken.error());
    self.shake_hands();
  };
  out_ = tls_->outgoing();
  // A write error shows in the next read.
  asio::async_write(socket_, asio::buffer(out_), then([answered](Impl& self, const Error&, std::size_t) {
                      if (self.tls_->is_open()) return self.send();
                      self.socket_.async_read_some(asio::buffer(self.in_), self.then(answered));
                    }));
}

void Call::Impl::receive(void (Impl::*got)(const Error&, std::string_view)) {
  if (tls_ && tls_->has_ended()) return (this->*got)(asio::error::eof, {});
  socket_.async_read_some(asio::buffer(in_), then([got](Impl& self, const Error& error, std::size_t count) {
                            const std::string_view bytes(self.in_.data(), count);
                            if (error || !self.tls_) return (self.*got)(error, bytes);
                            std::string plain;
                            if (const auto taken = self.tls_->take(bytes, plain); !taken)
                              return self.finish(taken.error());
                            return plain.empty() ? self.receive(got) : (self.*got)(error, plain);
                          }));
}

void Call::Impl::on_connect_failed(const std::string& why) {
  if (!what_.when_there) return finish(why, world::ErrorCode::not_connected);
  if (tries_left_ > 0) {
    --tries_left_;
    return try_again_in(soon);
  }
  if (!watch_) return watch();
}

void Call::Impl::watch() {
  if (!endpoint_.path.empty()) {
    watch_.emplace(loop_, endpoint_.path, [this] {
      const bool idle = std::exchange(tries_left_, tries_soon) == 0;
      if (idle) try_again_in({});
    });
    // Try again, in case the socket appeared before the watch was set up.
    if (watch_->begin()) return try_again_in({});
    watch_.reset();
  }
  try_again_in(now_and_then);
}

void Call::Impl::try_again_in(std::chrono::nanoseconds pause) {
  again_.expires_after(pause);
  again_.async_wait(then([](Impl& self, const Error& stopped) {
    if (!stopped) self.connect();
  }));
}

void Call::Impl::send() {
  heard();
  if (std::string why = refusal_of_paths(alloc_dir_, what_); !why.empty()) {
    end();
    return tell_({what_.call, world::path_refused, std::move(why), false, ""});
  }
  if (!admit_engine(alloc_dir_, what_))
    return finish("grant the engine's user access to the allocation directory: " + net::go_error(errno));
  std::uint64_t body_bytes = what_.body.size();
  if (!what_.body_file.empty()) {
    file_ = open_body_file(alloc_dir_, what_);
    if (!file_ && errno == EXDEV) return finish("open " + what_.body_file + ": a symlink escapes the task directory");
    struct stat status{};
    if (!file_ || ::fstat(file_.get(), &status) != 0)
      return finish("open " + what_.body_file + ": " + net::go_error(errno));
    if (!S_ISREG(status.st_mode)) return finish("open " + what_.body_file + ": not a regular file");
    body_bytes = static_cast<std::uint64_t>(status.st_size);
  }
  out_ = sealed(request_head(what_, body_bytes) + what_.body);
  what_.body.clear();
  // Ignore write errors: the engine may reject a request before reading all of it, and its response has the reason.
  asio::async_write(socket_, asio::buffer(out_), then([](Impl& self, const Error& error, std::size_t) {
                      self.heard();
                      if (!error && self.file_) self.send_file_piece();
                    }));
  read();
}

void Call::Impl::send_file_piece() {
  out_.resize(piece_bytes);
  const auto count = ::read(file_.get(), out_.data(), out_.size());
  if (count < 0) return finish("read " + what_.body_file + ": " + net::go_error(errno));
  if (count == 0) return file_.reset();
  out_.resize(static_cast<std::size_t>(count));
  out_ = sealed(std::move(out_));
  asio::async_write(socket_, asio::buffer(out_), then([](Impl& self, const Error& error, std::size_t) {
                      self.heard();
                      if (!error) self.send_file_piece();
                    }));
}

void Call::Impl::read() { receive(&Impl::take_in); }

void Call::Impl::take_in(const Error& error, std::string_view bytes) {
  if (error) {
    if (reader_.end()) return finish("");
    if (error == asio::error::eof) return finish(reader_.header_complete() ? "unexpected EOF" : "EOF");
    return finish("read: " + net::go_error(error.value()));
  }
  heard();
  unread_.append(bytes);
  unread_.erase(0, reader_.take(unread_));
  if (!reader_.error().empty()) return finish(reader_.error());
  if (what_.both_ways && reader_.complete() && reader_.status() == switching_protocols) {
    is_stream_ = true;
    tell_({what_.call, reader_.status(), "", true, ""});
    if (ended_) return;
    if (!unread_.empty()) {
      --ahead_;
      tell_({what_.call, reader_.status(), std::exchange(unread_, {}), true, ""});
    }
    return ended_ ? void() : read_stream();
  }
  if (reader_.complete()) return finish("");
  if (body_.size() > max_answer_bytes) return finish("the container engine's response is too large");
  if (what_.in_pieces && !body_.empty()) tell_({what_.call, reader_.status(), std::exchange(body_, {}), true, ""});
  if (!ended_) read();
}

void Call::Impl::read_stream() {
  if (reading_ || ahead_ == 0) return;
  reading_ = true;
  receive(&Impl::take_from_stream);
}

void Call::Impl::take_from_stream(const Error& error, std::string_view bytes) {
  reading_ = false;
  if (error) return finish("");
  --ahead_;
  tell_({what_.call, switching_protocols, std::string(bytes), true, ""});
  if (!ended_) read_stream();
}

void Call::Impl::give(const world::SendToEngine& word) {
  if (!is_stream_) return;
  if (!word.bytes.empty() || word.ends) {
    words_.push_back(word);
    return write_stream();
  }
  ++ahead_;
  read_stream();
}

void Call::Impl::write_stream() {
  if (writing_ || words_.empty()) return;
  writing_ = true;
  const world::SendToEngine& word = words_.front();
  sent_word_ = word.bytes.empty() ? "" : sealed(word.bytes);
  if (word.ends && tls_) sent_word_ += tls_->farewell();
  asio::async_write(socket_, asio::buffer(sent_word_), then([](Impl& self, const Error& error, std::size_t) {
                      self.writing_ = false;
                      const bool said = !self.words_.front().bytes.empty();
                      Error ignored;
                      if (self.words_.front().ends) self.socket_.shutdown(asio::socket_base::shutdown_send, ignored);
                      self.words_.pop_front();
                      // Errors are reported by the read side.
                      if (!error && said) self.tell_({self.what_.call, switching_protocols, "", true, ""});
                      if (!self.ended_) self.write_stream();
                    }));
}

// Resets the idle timeout.
void Call::Impl::heard() {
  if (what_.patience.count() <= 0) return;
  silence_.expires_after(what_.patience);
  silence_.async_wait(then([](Impl& self, const Error& stopped) {
    if (stopped) return;
    self.finish(self.reader_.header_complete()
                    ? "context deadline exceeded (Client.Timeout or context cancellation while reading body)"
                    : "context deadline exceeded (Client.Timeout exceeded while awaiting headers)",
                world::ErrorCode::timed_out);
  }));
}

void Call::Impl::finish(std::string error, world::ErrorCode code) {
  if (ended_) return;
  end();
  tell_({what_.call, reader_.status(), std::move(body_), false, std::move(error), code});
}

Call::Call(asio::io_context& loop, std::filesystem::path alloc_dir, world::CallEngine what, Tell tell)
    : impl_(std::make_shared<Impl>(loop, std::move(alloc_dir), std::move(what), std::move(tell))) {
  impl_->begin();
}
Call::~Call() { impl_->end(); }
void Call::give(const world::SendToEngine& word) { impl_->give(word); }

}  // namespace io_real::engine
