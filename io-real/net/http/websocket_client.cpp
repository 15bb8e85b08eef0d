#include "io-real/net/http/websocket_client.hpp"

#include <fcntl.h>

#include <condition_variable>
#include <deque>
#include <memory>
#include <mutex>
#include <optional>
#include <utility>

#include <boost/asio/io_context.hpp>
#include <boost/asio/post.hpp>
#include <boost/asio/steady_timer.hpp>
#include <boost/asio/thread_pool.hpp>
#include <boost/beast/core/buffers_to_string.hpp>
#include <boost/beast/core/flat_buffer.hpp>
#include <boost/beast/http/string_body.hpp>
#include <boost/url/parse.hpp>
#include <boost/url/url_view.hpp>

#include "io-real/net/http/dialer.hpp"
#include "io-real/net/http/line.hpp"
#include "io-real/net/http/tls_relay.hpp"
#include "io-real/net/http/websocket_stream.hpp"

namespace io_real::net::http {
namespace {

namespace asio = boost::asio;
namespace beast = boost::beast;

constexpr std::size_t messages_that_wait = 8;
constexpr std::uint16_t usual_port = 80;
constexpr std::uint16_t usual_tls_port = 443;
constexpr std::chrono::seconds tunnel_timeout{30};

class Conversation : public std::enable_shared_from_this<Conversation> {
 public:
  explicit Conversation(WebSocketCall call) : call_(std::move(call)), timer_(loop_) {}

  std::expected<WebSocketClosed, std::string> run() {
    const auto url = boost::urls::parse_uri(call_.url);
    if (!url) return std::unexpected("parse \"" + call_.url + "\": " + url.error().message());
    const bool secure = url->scheme() == "https";
    if (url->scheme() != "http" && !secure)
      return std::unexpected("unsupported protocol scheme \"" + std::string(url->scheme()) + "\"");
    if (secure) {
      auto context = client_context(call_.tls);
      if (!context) return std::unexpected(context.error());
      tls_ = std::make_unique<TlsChannel>(*context, TlsChannel::Side::connects,
                                          verified_name(call_.tls, std::string(url->host_address())));
    }
    host_ = std::string(url->encoded_host_and_port());
    target_ = std::string(url->encoded_target());
    dialer_ = std::make_shared<Dialer>(loop_, [this](const std::string& error) { connected(error); });
    const std::uint16_t port = url->has_port() ? url->port_number() : secure ? usual_tls_port : usual_port;
    if (!call_.unix_socket.empty()) {
      dialer_->dial_unix(call_.unix_socket);
    } else if (call_.proxy.empty()) {
      dialer_->dial(std::string(url->host_address()), port);
    } else {
      const auto line = dial_through(call_.proxy, url->host_address(), port, Deadline::clock::now() + tunnel_timeout);
      if (!line) return std::unexpected(line.error());
      beast::error_code error;
      dialer_->socket().assign({AF_INET, IPPROTO_TCP}, ::fcntl(line->descriptor(), F_DUPFD_CLOEXEC, 0), error);
      connected(error ? error.message() : "");
    }
    loop_.run();
    receiver_.join();
    {
      const std::lock_guard lock(mutex_);
      over_ = true;
    }
    room_.notify_all();
    if (!error_.empty()) return std::unexpected(error_);
    return closed_;
  }

 private:
  void connected(const std::string& error) {
    if (!error.empty()) return fail(error);
    if (tls_)
      stream_.emplace(relay_tls(std::move(dialer_->socket()), std::move(tls_),
                                [this](std::string why) { tls_error_ = std::move(why); }));
    else
      stream_.emplace(std::move(dialer_->socket()));
    stream_->set_option(beast::websocket::stream_base::decorator([this](beast::websocket::request_type& request) {
      for (const auto& [name, value] : call_.headers) request.set(name, value);
    }));
    stream_->text(true);
    stream_->async_handshake(response_, host_, target_, [this](const beast::error_code& refused) {
      if (refused == beast::websocket::error::upgrade_declined)
        return fail("Unexpected response code: " + std::to_string(response_.result_int()) + " (" + response_.body() +
                    ")");
      if (refused) return fail(tls_error_.empty() ? "websocket: " + refused.message() : tls_error_);
      read();
      tick();
      call_.opened([weak = weak_from_this()](std::string message) {
        if (const auto self = weak.lock()) self->send(std::move(message));
      });
    });
  }
  void read() {
    stream_->async_read(input_, WebSocketDone([this](const beast::error_code& error, std::size_t) {
                          if (error) return ended(error);
                          asio::post(receiver_, [this, message = beast::buffers_to_string(input_.data())] {
                            call_.on_message(message);
                            asio::post(loop_, [this] { read(); });
                          });
                          input_.consume(input_.size());
                        }));
  }
  void send(std::string message) {
    std::unique_lock lock(mutex_);
    // Only the loop makes room, so it must not wait for that.
    if (!loop_.get_executor().running_in_this_thread())
      room_.wait(lock, [this] { return over_ || waiting_ < messages_that_wait; });
    if (over_) return;
    ++waiting_;
    lock.unlock();
    // A handler that never runs belongs to the loop, so it must not own this object.
    asio::post(loop_, [this, message = std::move(message)]() mutable {
      output_.push_back(std::move(message));
      write();
    });
  }
  void write() {
    if (writing_ || output_.empty()) return;
    writing_ = true;
    stream_->async_write(asio::buffer(output_.front()),
                         WebSocketDone([this](const beast::error_code& error, std::size_t) {
                           writing_ = false;
                           if (error) return;  // the read side reports the error
                           output_.pop_front();
                           {
                             const std::lock_guard lock(mutex_);
                             --waiting_;
                           }
                           room_.notify_one();
                           write();
                         }));
  }
  void tick() {
    timer_.expires_after(call_.interval);
    timer_.async_wait([this](const beast::error_code& stopped) {
      if (stopped) return;
      if (call_.at_intervals && !call_.at_intervals()) return loop_.stop();
      tick();
    });
  }
  void ended(const beast::error_code& error) {
    if (error == beast::websocket::error::closed)
      closed_ = {stream_->reason().code,
                 std::string(stream_->reason().reason.c_str(), stream_->reason().reason.size())};
    else
      error_ = "websocket: " + error.message();
    loop_.stop();
  }
  void fail(std::string error) {
    error_ = std::move(error);
    loop_.stop();
  }

  WebSocketCall call_;
  asio::io_context loop_{1};
  asio::steady_timer timer_;
  std::string host_;
  std::string target_;
  std::shared_ptr<Dialer> dialer_;
  std::unique_ptr<TlsChannel> tls_;  // kept here until the socket connects, then passed to relay_tls
  std::string tls_error_;
  std::optional<WebSocketStream> stream_;
  beast::websocket::response_type response_;
  beast::flat_buffer input_;
  std::deque<std::string> output_;
  bool writing_ = false;
  std::mutex mutex_;
  std::condition_variable room_;
  std::size_t waiting_ = 0;  // guarded by mutex_
  bool over_ = false;        // guarded by mutex_
  std::string error_;
  WebSocketClosed closed_;
  asio::thread_pool receiver_{1};  // runs `on_message`
};

}  // namespace

std::expected<WebSocketClosed, std::string> talk(WebSocketCall call) {
  return std::make_shared<Conversation>(std::move(call))->run();
}

}  // namespace io_real::net::http
