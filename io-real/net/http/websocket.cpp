#include "io-real/net/http/websocket.hpp"

#include <cstdint>
#include <utility>

#include <boost/beast/core/buffers_to_string.hpp>
#include <boost/beast/http/empty_body.hpp>
#include <boost/beast/http/message.hpp>
#include <boost/beast/websocket/rfc6455.hpp>
#include <boost/json/parse.hpp>

#include "core/base/utf8.hpp"

namespace io_real::net::http {

namespace asio = boost::asio;
namespace beast = boost::beast;
namespace world = core::world;

namespace {

constexpr int messages_ahead = 8;
constexpr std::size_t max_message_bytes = std::size_t{1} << 20;
constexpr std::size_t max_handshake_bytes = std::size_t{16} << 10;
constexpr std::size_t max_reason_bytes = 114;  // the protocol allows 123, but repairing truncated UTF-8 can add bytes
constexpr std::chrono::seconds handshake_time{10};
constexpr std::chrono::seconds silence{60};  // idle timeout, for keep-alive pings

/// Decodes a close message: a big-endian code followed by the reason.
beast::websocket::close_reason reason_of(const std::string& bytes) {
  if (bytes.size() < 2) return beast::websocket::close_code::normal;
  const auto code =
      static_cast<std::uint16_t>(static_cast<unsigned char>(bytes[0]) << 8 | static_cast<unsigned char>(bytes[1]));
  return {static_cast<beast::websocket::close_code>(code), std::string_view(bytes).substr(2)};
}

std::optional<std::string> token_of_handshake(const std::string& message) {
  boost::json::error_code error;
  const boost::json::value parsed = boost::json::parse(message, error);
  if (!parsed.is_object()) return std::nullopt;
  const auto* const version = parsed.get_object().if_contains("version");
  const auto* const token = parsed.get_object().if_contains("auth_token");
  if (version == nullptr || *version != 1) return std::nullopt;
  return token != nullptr && token->is_string() ? std::string(token->get_string()) : "";
}

}  // namespace

bool wants_token_handshake(std::string_view target) {
  const auto question_mark = target.find('?');
  if (question_mark == std::string_view::npos) return false;
  const std::string_view path = target.substr(0, question_mark);
  const bool runs_command = (path.starts_with("/v1/client/allocation/") && path.ends_with("/exec")) ||
                            (path.starts_with("/v1/job/") && path.ends_with("/action"));
  return runs_command && ("&" + std::string(target.substr(question_mark + 1)) + "&").contains("&ws_handshake=true&");
}

WebSocket::WebSocket(std::shared_ptr<HttpShop> shop, world::RequestId request,
                     asio::generic::stream_protocol::socket socket, ConnectionLimit::Place place)
    : shop_(std::move(shop)),
      request_(request),
      stream_(std::move(socket)),
      place_(std::move(place)),
      handshake_timer_(stream_.get_executor()),
      ahead_(messages_ahead) {
  stream_.set_option(beast::websocket::stream_base::timeout{handshake_time, silence, true});
  stream_.read_message_max(max_message_bytes);
  stream_.text(true);
}

void WebSocket::accept(const std::string& target, const std::map<std::string, std::string>& headers,
                       std::optional<world::ApiRequested> after_handshake) {
  beast::http::request<beast::http::empty_body> request{beast::http::verb::get, target, 11};
  for (const char* const name : {"host", "connection", "upgrade", "sec-websocket-key", "sec-websocket-version"})
    if (const auto found = headers.find(name); found != headers.end()) request.set(name, found->second);
  stream_.async_accept(
      request, [self = shared_from_this(), later = std::move(after_handshake)](const beast::error_code& error) mutable {
        if (error || self->over_) return self->end();
        self->accepted_ = true;
        if (later)
          self->read_handshake(std::move(*later));
        else
          self->read();
        self->write();
      });
}

void WebSocket::read_handshake(world::ApiRequested request) {
  handshake_timer_.expires_after(handshake_time);
  handshake_timer_.async_wait([self = shared_from_this()](const beast::error_code& error) {
    if (!error) self->end();
  });
  stream_.read_message_max(max_handshake_bytes);
  stream_.async_read(input_, WebSocketDone([self = shared_from_this(), asked = std::move(request)](
                                               const beast::error_code& error, std::size_t /*size*/) mutable {
                       self->handshake_timer_.cancel();
                       if (error || self->over_) return self->end();
                       const auto token = token_of_handshake(beast::buffers_to_string(self->input_.data()));
                       self->input_.clear();
                       self->stream_.read_message_max(max_message_bytes);
                       if (!token) return self->refuse("the first message must be a handshake with \"version\": 1");
                       if (!token->empty()) asked.headers["x-nomad-token"] = *token;
                       self->shop_->report(std::move(asked));
                     }));
}

void WebSocket::answer(const world::ApiAnswered& answered) {
  if (answered.status == 101) return read();
  // Forward only error responses, because pages from other origins can also open WebSockets and must not read API data.
  refuse(answered.status >= 400 ? answered.body : "this endpoint does not support WebSockets");
}

void WebSocket::refuse(std::string_view why) {
  const std::string policy_violation = "\x03\xf0";  // close code 1008
  stream({request_, policy_violation + core::base::valid_utf8(std::string(why.substr(0, max_reason_bytes))), false});
}

void WebSocket::read() {
  if (over_ || reading_ || !accepted_ || ahead_ == 0) return;
  reading_ = true;
  stream_.async_read(input_, WebSocketDone([self = shared_from_this()](const beast::error_code& error, std::size_t) {
                       self->reading_ = false;
                       if (error || self->over_) return self->end();
                       std::string message = beast::buffers_to_string(self->input_.data());
                       self->input_.consume(self->input_.size());
                       if (!message.empty()) {
                         --self->ahead_;
                         self->shop_->report(world::ApiReceived{self->request_, std::move(message)});
                       }
                       self->read();
                     }));
}

void WebSocket::stream(world::ApiStreamed streamed) {
  if (over_) return;
  if (streamed.more && streamed.bytes.empty()) {
    ++ahead_;
    return read();
  }
  if (streamed.is_cut) streamed.bytes = std::string("\x03\xf3") + "the connection to the node was lost";  // code 1011
  output_.push_back(std::move(streamed));
  write();
}

void WebSocket::write() {
  if (over_ || writing_ || !accepted_ || output_.empty()) return;
  writing_ = true;
  if (!output_.front().more) {
    stream_.async_close(reason_of(output_.front().bytes),
                        [self = shared_from_this()](const beast::error_code&) { self->end(); });
    return;
  }
  stream_.async_write(asio::buffer(output_.front().bytes),
                      WebSocketDone([self = shared_from_this()](const beast::error_code& error, std::size_t) {
                        self->writing_ = false;
                        if (error || self->over_) return self->end();
                        self->output_.pop_front();
                        self->shop_->report(world::ApiReceived{self->request_, ""});
                        self->write();
                      }));
}

void WebSocket::stop() {
  shop_->web_sockets.erase(request_);
  output_.push_back({request_, "", false});
  write();
}

void WebSocket::end() {
  if (std::exchange(over_, true)) return;
  const auto self = shared_from_this();
  beast::error_code ignored;
  stream_.next_layer().close(ignored);
  place_.reset();
  const bool said_all = !output_.empty() && !output_.front().more;
  if (shop_->web_sockets.erase(request_) > 0 && !said_all && !shop_->stopping)
    shop_->report(world::ApiCancelled{request_});
}

}  // namespace io_real::net::http
