#include "io-real/net/http/calls.hpp"

#include <algorithm>
#include <array>
#include <charconv>
#include <map>
#include <optional>
#include <utility>

#include <boost/asio/buffer.hpp>
#include <boost/asio/ssl/error.hpp>
#include <boost/asio/ssl/host_name_verification.hpp>
#include <boost/asio/ssl/stream.hpp>
#include <boost/asio/steady_timer.hpp>
#include <boost/asio/write.hpp>
#include <boost/url/grammar/ci_string.hpp>
#include <boost/url/parse.hpp>
#include <boost/url/url_view.hpp>

#include "core/base/base64.hpp"
#include "io-real/net/go_error.hpp"
#include "io-real/net/http/dialer.hpp"
#include "io-real/net/http/response_reader.hpp"
#include "io-real/net/http/tls.hpp"
#include "io-real/net/tls_context.hpp"

namespace io_real::net::http {

/// A call in progress.
class Open {
 public:
  virtual ~Open() = default;
  /// Closes the connection without delivering an answer.
  virtual void stop() = 0;
};

namespace {

namespace asio = boost::asio;
namespace world = core::world;
using ErrorCode = boost::system::error_code;

constexpr std::size_t max_bytes_at_once = 64 * 1024;
constexpr std::uint64_t most_answer_bytes = std::uint64_t{64} << 20;
constexpr std::uint16_t http_port = 80;
constexpr std::uint16_t https_port = 443;

template <class Text>
std::string text_of(Text text) {
  return {text.data(), text.size()};
}

struct HostAndPort {
  std::string host;
  std::uint16_t port = 0;
};

/// Parses "10.0.0.5:80", "[::1]:80" or "db.example:5432".
std::optional<HostAndPort> host_and_port(std::string_view address) {
  const auto colon = address.rfind(':');
  if (colon == std::string_view::npos || colon == 0) return std::nullopt;
  HostAndPort out{std::string(address.substr(0, colon)), 0};
  if (out.host.starts_with('[') && out.host.ends_with(']')) out.host = out.host.substr(1, out.host.size() - 2);
  const char* const end = address.data() + address.size();
  const auto [stopped, error] = std::from_chars(address.data() + colon + 1, end, out.port);
  return error == std::errc{} && stopped == end ? std::optional(std::move(out)) : std::nullopt;
}

/// A timer that ends a call at its timeout.
class CallTimer {
 public:
  explicit CallTimer(asio::io_context& loop) : timer_(loop) {}
  void begin(core::Duration time, std::function<void()> over) {
    if (time.count() <= 0) return;
    timer_.expires_after(time);
    timer_.async_wait([over = std::move(over)](const ErrorCode& stopped) {
      if (!stopped) over();
    });
  }
  void end() { timer_.cancel(); }

 private:
  asio::steady_timer timer_;
};

class OpenConnect : public Open, public std::enable_shared_from_this<OpenConnect> {
 public:
  using Tell = std::function<void(world::TcpConnected)>;
  OpenConnect(asio::io_context& loop, world::ConnectTcp what, Tell tell)
      : loop_(loop), what_(std::move(what)), tell_(std::move(tell)), patience_(loop) {}

  void begin() {
    const auto to = host_and_port(what_.address);
    if (!to)
      return asio::post(loop_, [self = shared_from_this()] {
        self->finish("dial tcp: address " + self->what_.address + ": missing port in address");
      });
    dialer_ = std::make_shared<Dialer>(
        loop_, [self = shared_from_this()](std::string error) { self->finish(std::move(error)); });
    patience_.begin(what_.timeout, [self = shared_from_this()] { self->finish(self->dialer_->timed_out()); });
    dialer_->dial(to->host, to->port, what_.timeout);
  }
  void stop() override {
    tell_ = nullptr;
    patience_.end();
    if (dialer_) dialer_->stop();
  }

 private:
  void finish(std::string error) {
    const Tell tell = std::exchange(tell_, nullptr);
    if (!tell) return;
    stop();
    const bool is_own = !error.empty() && dialer_ && dialer_->lacked_resources();
    tell({what_.token, std::move(error), is_own ? world::ErrorCode::no_resources : world::ErrorCode::unspecified});
  }

  asio::io_context& loop_;
  world::ConnectTcp what_;
  Tell tell_;
  CallTimer patience_;
  std::shared_ptr<Dialer> dialer_;
};

class OpenHttp : public Open, public std::enable_shared_from_this<OpenHttp> {
 public:
  using Tell = std::function<void(world::HttpAnswered)>;
  OpenHttp(asio::io_context& loop, TlsContexts& contexts, world::CallHttp what, Tell tell)
      : loop_(loop), contexts_(contexts), what_(std::move(what)), tell_(std::move(tell)), patience_(loop) {}

  void begin();
  void stop() override;

 private:
  /// Parses the URL and builds the request. Returns an error message, or "" on success.
  std::string build_request();
  void connected(const std::string& error);
  void send();
  void read();
  void take_in(const ErrorCode& error, std::size_t count);
  std::string timed_out() const;
  void finish(std::string error, world::ErrorCode code = {});
  std::uint64_t limit() const { return what_.answer_limit == 0 ? most_answer_bytes : what_.answer_limit; }

  asio::io_context& loop_;
  TlsContexts& contexts_;
  world::CallHttp what_;
  Tell tell_;
  CallTimer patience_;
  std::shared_ptr<Dialer> dialer_;
  std::string host_;
  std::uint16_t port_ = 0;
  bool connected_ = false;
  TlsContexts::Context context_;
  std::optional<asio::ssl::stream<Dialer::Socket&>> tls_;
  std::string out_;
  std::array<char, max_bytes_at_once> in_;
  std::string unread_;
  std::optional<ResponseReader> reader_;
  std::string body_;
};

std::string OpenHttp::build_request() {
  const auto parsed = boost::urls::parse_uri(what_.url);
  if (!parsed) return "parse \"" + what_.url + "\": " + parsed.error().message();
  const boost::urls::url_view& url = *parsed;
  const std::string scheme = text_of(url.scheme());
  if (scheme != "http" && scheme != "https") return "unsupported protocol scheme \"" + scheme + "\"";
  host_ = text_of(url.host_address());
  if (host_.empty()) return "http: no Host in request URL";
  port_ = url.has_port() ? url.port_number() : scheme == "https" ? https_port : http_port;
  std::string target = text_of(url.encoded_target());
  if (!target.starts_with('/')) target.insert(0, "/");
  std::string host_header = text_of(url.encoded_host_and_port());
  std::string headers;
  for (const auto& [name, values] : what_.headers)
    for (const std::string& value : values) {
      if ((name + value).find_first_of("\r\n") != std::string::npos) return "net/http: invalid header field " + name;
      if (boost::urls::grammar::ci_is_equal(name, "Host"))
        host_header = value;
      else
        headers += name + ": " + value + "\r\n";
    }
  if (url.has_userinfo() && !what_.headers.contains("Authorization"))
    headers += "Authorization: Basic " + core::base::to_base64(url.user() + ":" + url.password()) + "\r\n";
  out_ = what_.method + " " + target + " HTTP/1.1\r\nHost: " + host_header + "\r\n" + headers;
  if (!what_.body.empty() || what_.method == "POST" || what_.method == "PUT")
    out_ += "Content-Length: " + std::to_string(what_.body.size()) + "\r\n";
  out_ += "Connection: close\r\n\r\n" + what_.body;
  if (scheme != "https") return "";
  auto context = contexts_.of(what_.tls);
  if (!context) return context.error();
  context_ = std::move(*context);
  return "";
}

void OpenHttp::begin() {
  if (std::string error = build_request(); !error.empty())
    return asio::post(
        loop_, [self = shared_from_this(), error = std::move(error)]() mutable { self->finish(std::move(error)); });
  dialer_ = std::make_shared<Dialer>(loop_,
                                     [self = shared_from_this()](const std::string& error) { self->connected(error); });
  patience_.begin(what_.timeout,
                  [self = shared_from_this()] { self->finish(self->timed_out(), world::ErrorCode::timed_out); });
  if (what_.unix_socket.empty())
    dialer_->dial(host_, port_, what_.timeout);
  else
    dialer_->dial_unix(what_.unix_socket);
}

void OpenHttp::connected(const std::string& error) {
  if (!error.empty())
    return finish(error,
                  dialer_->lacked_resources() ? world::ErrorCode::no_resources : world::ErrorCode::not_connected);
  connected_ = true;
  if (!context_) return send();
  const std::string name = verified_name(what_.tls, host_);  // if empty, any name is accepted
  tls_.emplace(dialer_->socket(), *context_);
  ErrorCode is_name;
  asio::ip::make_address(name, is_name);
  if (is_name && !name.empty()) ::SSL_set_tlsext_host_name(tls_->native_handle(), name.c_str());
  if (!what_.tls.skip_verify && !name.empty()) tls_->set_verify_callback(asio::ssl::host_name_verification(name));
  tls_->async_handshake(asio::ssl::stream_base::client, [self = shared_from_this(), name](const ErrorCode& failed) {
    if (!self->tell_) return;
    if (!failed) return self->send();
    self->finish(refused_certificate(self->tls_->native_handle(), name, "tls: " + failed.message()));
  });
}

void OpenHttp::send() {
  reader_.emplace(what_.method == "HEAD", [this](std::string_view piece) {
    body_ += piece.substr(0, std::min<std::uint64_t>(piece.size(), limit() - body_.size()));
  });
  // Ignore write errors: the server may reject a request before reading all of it, and its response has the reason.
  const auto sent = [self = shared_from_this()](const ErrorCode&, std::size_t) {};
  if (tls_)
    asio::async_write(*tls_, asio::buffer(out_), sent);
  else
    asio::async_write(dialer_->socket(), asio::buffer(out_), sent);
  read();
}

void OpenHttp::read() {
  const auto came = [self = shared_from_this()](const ErrorCode& error, std::size_t count) {
    if (self->tell_) self->take_in(error, count);
  };
  if (tls_)
    tls_->async_read_some(asio::buffer(in_), came);
  else
    dialer_->socket().async_read_some(asio::buffer(in_), came);
}

void OpenHttp::take_in(const ErrorCode& error, std::size_t count) {
  if (error) {
    if (reader_->end()) return finish("");
    const bool hung_up = error == asio::error::eof || error == asio::ssl::error::stream_truncated;
    return finish(hung_up ? (reader_->header_complete() ? "unexpected EOF" : "EOF")
                          : "read: " + go_error(error.value()));
  }
  unread_.append(in_.data(), count);
  unread_.erase(0, reader_->take(unread_));
  if (!reader_->error().empty()) return finish(reader_->error());
  if (reader_->complete() && reader_->status() / 100 == 1) {  // the final response follows a 1xx
    const std::string rest = std::exchange(unread_, {});
    reader_.emplace(what_.method == "HEAD", [this](std::string_view piece) {
      body_ += piece.substr(0, std::min<std::uint64_t>(piece.size(), limit() - body_.size()));
    });
    unread_ = rest;
    unread_.erase(0, reader_->take(unread_));
  }
  if (reader_->complete() || body_.size() >= limit()) return finish("");
  read();
}

std::string OpenHttp::timed_out() const {
  if (!connected_) return dialer_->timed_out();
  return reader_ && reader_->header_complete()
             ? "context deadline exceeded (Client.Timeout or context cancellation while reading body)"
             : "context deadline exceeded (Client.Timeout exceeded while awaiting headers)";
}

void OpenHttp::finish(std::string error, world::ErrorCode code) {
  const Tell tell = std::exchange(tell_, nullptr);
  if (!tell) return;
  world::HttpAnswered answer{.token = what_.token, .error = std::move(error), .code = code};
  if (reader_ && reader_->header_complete()) {
    answer.status = reader_->status();
    answer.headers = reader_->headers();
    answer.body = std::move(body_);
  }
  stop();
  tell(std::move(answer));
}

void OpenHttp::stop() {
  tell_ = nullptr;
  patience_.end();
  if (dialer_) dialer_->stop();
}

}  // namespace

class Calls::Impl {
 public:
  Impl(asio::io_context& loop, Deliver deliver) : loop_(loop), deliver_(std::move(deliver)) {}
  ~Impl() {
    for (const auto& [token, open] : open_) open->stop();
  }

  template <class OpenCall, class What, class... Others>
  void begin(const What& what, Others&... others) {
    const world::WorkToken token = what.token;
    auto open = std::make_shared<OpenCall>(loop_, others..., what, [this, token](auto answer) {
      open_.erase(token);
      deliver_(std::move(answer));
    });
    open_[token] = open;
    open->begin();
  }
  void end(world::WorkToken token) {
    const auto open = open_.extract(token);
    if (!open.empty()) open.mapped()->stop();
  }

  TlsContexts contexts;

 private:
  asio::io_context& loop_;
  Deliver deliver_;
  std::map<world::WorkToken, std::shared_ptr<Open>> open_;
};

Calls::Calls(asio::io_context& loop, Deliver deliver) : impl_(std::make_unique<Impl>(loop, std::move(deliver))) {}
Calls::~Calls() = default;
void Calls::carry_out(const world::CallHttp& effect) { impl_->begin<OpenHttp>(effect, impl_->contexts); }
void Calls::carry_out(const world::ConnectTcp& effect) { impl_->begin<OpenConnect>(effect); }
void Calls::carry_out(const world::EndWork& effect) { impl_->end(effect.token); }

}  // namespace io_real::net::http
