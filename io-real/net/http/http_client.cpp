#include "io-real/net/http/http_client.hpp"

#include <fcntl.h>
#include <netdb.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <poll.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <chrono>
#include <memory>
#include <thread>
#include <utility>

#include <boost/url/parse.hpp>
#include <boost/url/url_view.hpp>

#include "core/base/address.hpp"
#include "io-real/net/go_error.hpp"
#include "io-real/net/http/gzip.hpp"
#include "io-real/net/http/line.hpp"
#include "io-real/net/http/response_reader.hpp"
#include "io-real/net/http/tunnel.hpp"

namespace io_real::net::http {
namespace {

using Clock = std::chrono::steady_clock;

Clock::time_point deadline_after(core::Duration patience) {
  return patience.count() > 0 ? Clock::now() + patience : Clock::time_point::max();
}

core::Address address_of(const addrinfo& info) {
  const auto bytes = [](const auto& ip) { return std::string_view(reinterpret_cast<const char*>(&ip), sizeof ip); };
  if (info.ai_family == AF_INET) {
    const auto& in = *reinterpret_cast<const sockaddr_in*>(info.ai_addr);
    return core::Address::from_bytes(bytes(in.sin_addr), ntohs(in.sin_port)).value_or(core::Address{});
  }
  const auto& in = *reinterpret_cast<const sockaddr_in6*>(info.ai_addr);
  return core::Address::from_bytes(bytes(in.sin6_addr), ntohs(in.sin6_port)).value_or(core::Address{});
}

std::expected<Socket, std::string> dial(const addrinfo& info, Clock::time_point deadline) {
  const auto failed = [&](const std::string& why) {
    return std::unexpected("dial tcp " + address_of(info).text() + ": " + why);
  };
  Socket socket(::socket(info.ai_family, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0));
  if (socket.get() < 0) return failed("socket: " + go_error(errno));
  const int on = 1;
  ::setsockopt(socket.get(), IPPROTO_TCP, TCP_NODELAY, &on, sizeof on);
  ::setsockopt(socket.get(), SOL_SOCKET, SO_KEEPALIVE, &on, sizeof on);
  // A blocking query or a stream to a machine that has died fails after half a minute, instead of two hours.
  for (const auto& [option, value] : {std::pair{TCP_KEEPIDLE, 15}, {TCP_KEEPINTVL, 5}, {TCP_KEEPCNT, 3}})
    ::setsockopt(socket.get(), IPPROTO_TCP, option, &value, sizeof value);
  if (::connect(socket.get(), info.ai_addr, info.ai_addrlen) == 0) return socket;
  if (errno != EINPROGRESS) return failed("connect: " + go_error(errno));
  if (!wait_for(socket.get(), POLLOUT, deadline)) return failed("i/o timeout");
  int error = 0;
  socklen_t size = sizeof error;
  ::getsockopt(socket.get(), SOL_SOCKET, SO_ERROR, &error, &size);
  if (error) return failed("connect: " + go_error(error));
  return socket;
}

std::expected<Socket, std::string> dial_unix(const std::string& path, Clock::time_point deadline) {
  const auto failed = [&](const std::string& why) { return std::unexpected("dial unix " + path + ": " + why); };
  sockaddr_un address{};
  address.sun_family = AF_UNIX;
  if (path.size() >= sizeof address.sun_path) return failed("connect: " + go_error(ENAMETOOLONG));
  path.copy(address.sun_path, path.size());
  Socket socket(::socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0));
  if (socket.get() < 0) return failed("socket: " + go_error(errno));
  // Where too many wait to be accepted, a Unix socket says "again" and nothing tells when.
  constexpr std::chrono::milliseconds pause{50};
  while (::connect(socket.get(), reinterpret_cast<const sockaddr*>(&address), sizeof address) != 0) {
    if (errno != EAGAIN && errno != EINTR) return failed("connect: " + go_error(errno));
    if (Clock::now() >= deadline) return failed("i/o timeout");
    std::this_thread::sleep_for(pause);
  }
  return socket;
}

std::expected<Socket, std::string> dial(const std::string& host, const std::string& port, Clock::time_point deadline) {
  addrinfo hints{};
  hints.ai_socktype = SOCK_STREAM;
  addrinfo* found = nullptr;
  if (const int code = ::getaddrinfo(host.c_str(), port.c_str(), &hints, &found); code != 0) {
    const std::string why = code == EAI_NONAME ? "no such host" : ::gai_strerror(code);
    return std::unexpected("dial tcp: lookup " + host + ": " + why);
  }
  const std::unique_ptr<addrinfo, void (*)(addrinfo*)> owner(found, &::freeaddrinfo);
  std::string first_error;
  for (const addrinfo* each = found; each; each = each->ai_next) {
    auto socket = dial(*each, deadline);
    if (socket) return socket;
    if (first_error.empty()) first_error = socket.error();
  }
  return std::unexpected(first_error);
}

std::expected<Line, std::string> line_of(std::expected<Socket, std::string> socket, const char* error_prefix = "") {
  if (!socket) return std::unexpected(error_prefix + socket.error());
  return Line(std::move(*socket));
}

// `forwarder` is the proxy that gets the request itself, or null.
std::string request_bytes(const HttpCall& call, const boost::urls::url_view& url, const ForwardProxy* forwarder) {
  const auto view = [](auto text) { return std::string(text.data(), text.size()); };
  auto target = view(url.encoded_target());
  if (!target.starts_with('/')) target = "/" + target;
  const std::string host = view(url.encoded_host_and_port());
  if (forwarder != nullptr) target = "http://" + host + target;
  std::string out = call.method + " " + target + " HTTP/1.1\r\nHost: " + host + "\r\n";
  if (forwarder != nullptr) out += forwarder->authorization();
  for (const auto& [name, value] : call.headers) out += name + ": " + value + "\r\n";
  const bool has_body = !call.body.empty() || call.method == "POST" || call.method == "PUT";
  if (has_body) out += "Content-Length: " + std::to_string(call.body.size() + call.body_size) + "\r\n";
  return out + (call.headers.contains("upgrade") ? "Connection: Upgrade" : "Connection: close") + "\r\n\r\n" +
         call.body;
}

std::expected<HttpAnswer, std::string> read_answer(Line& line, const HttpCall& call, Clock::time_point deadline) {
  HttpAnswer answer;
  bool stopped = false;
  std::string too_large;
  ResponseReader* current = nullptr;
  const auto on_body = [&](std::string_view piece) {
    if (call.on_chunk && current->status() / 100 == 2) {
      stopped = stopped || !call.on_chunk(piece);
    } else if (answer.body.size() + piece.size() > max_answer_bytes) {
      too_large = "response body is too large";
    } else {
      answer.body += piece;
    }
  };
  auto reader = std::make_unique<ResponseReader>(call.method == "HEAD", on_body);
  std::string input;
  while (true) {
    current = reader.get();
    input.erase(0, reader->take(input));
    if (!reader->error().empty()) return std::unexpected(reader->error());
    if (!too_large.empty()) return std::unexpected(too_large);
    if (reader->complete() && reader->status() / 100 == 1) {  // "100 Continue": the answer proper follows
      reader = std::make_unique<ResponseReader>(call.method == "HEAD", on_body);
      continue;
    }
    if (reader->complete() || stopped) break;
    const auto got = line.receive(input, deadline);
    if (!got) return std::unexpected(got.error());
    if (*got == Line::Got::timeout)
      return std::unexpected(
          reader->header_complete()
              ? "context deadline exceeded (Client.Timeout or context cancellation while reading body)"
              : "context deadline exceeded (Client.Timeout exceeded while awaiting headers)");
    if (*got == Line::Got::end) {
      if (reader->end()) break;
      return std::unexpected(reader->header_complete() ? "unexpected EOF" : "EOF");
    }
  }
  answer.status = reader->status();
  answer.headers = reader->headers();
  return answer;
}

}  // namespace

std::expected<Line, std::string> dial_through(const std::string& proxy, const std::string& host, std::uint16_t port,
                                              Deadline deadline) {
  const auto parsed = ForwardProxy::parse(proxy);
  if (!parsed) return std::unexpected("proxyconnect: " + parsed.error());
  auto line = line_of(dial(parsed->host, parsed->port, deadline), "proxyconnect tcp: ");
  if (!line) return line;
  if (const auto opened = open_tunnel(*line, *parsed, host, port, deadline); !opened)
    return std::unexpected("proxyconnect: " + opened.error());
  return line;
}

std::expected<Line, std::string> send_request(const HttpCall& call, Deadline deadline) {
  const auto parsed = boost::urls::parse_uri(call.url);
  if (!parsed && !call.url.contains("://"))
    return std::unexpected("parse \"" + call.url + "\": an address must begin with http:// or https://");
  if (!parsed) return std::unexpected("parse \"" + call.url + "\": " + parsed.error().message());
  for (const auto& [name, value] : call.headers)
    if (value.find_first_of("\r\n") != std::string::npos)
      return std::unexpected("invalid header field value for \"" + name + "\": it contains a newline");
  const auto& url = *parsed;
  const bool secure = url.scheme() == "https";
  if (url.scheme() != "http" && !secure)
    return std::unexpected("unsupported protocol scheme \"" + std::string(url.scheme()) + "\"");
  if (url.host().empty()) return std::unexpected("http: no Host in request URL");
  const auto port = !url.port().empty() ? std::string(url.port()) : std::string(secure ? "443" : "80");
  TlsContext context;
  if (secure) {
    auto made = client_context(call.tls);
    if (!made) return std::unexpected(made.error());
    context = std::move(*made);
  }
  const auto connected_by = std::min(deadline, deadline_after(call.connect_timeout));
  // Many proxies allow a tunnel only to port 443, so a request without TLS is given to the proxy itself.
  const auto proxy = ForwardProxy::parse(call.proxy);
  const bool is_forwarded = proxy && !proxy->is_socks && !secure && !call.headers.contains("upgrade");
  const std::uint16_t number = !url.port().empty() ? url.port_number() : secure ? 443 : 80;
  auto dialled = !call.unix_socket.empty() ? line_of(dial_unix(call.unix_socket, connected_by))
                 : call.proxy.empty()      ? line_of(dial(url.host_address(), port, connected_by))
                 : is_forwarded            ? line_of(dial(proxy->host, proxy->port, connected_by), "proxyconnect tcp: ")
                                           : dial_through(call.proxy, url.host_address(), number, connected_by);
  if (!dialled) return dialled;
  Line& line = *dialled;
  if (context)
    if (const auto secured = line.secure(context, verified_name(call.tls, url.host_address()), connected_by); !secured)
      return std::unexpected(secured.error());
  if (const auto sent = line.send(request_bytes(call, url, is_forwarded ? &*proxy : nullptr), deadline); !sent)
    return std::unexpected(sent.error());
  constexpr std::uint64_t part_bytes = 1 << 20;
  for (std::uint64_t at = 0; at < call.body_size; at += part_bytes) {
    const auto part = call.read_body(at, std::min(part_bytes, call.body_size - at));
    if (const auto sent = part ? line.send(*part, deadline) : std::unexpected(part.error()); !sent)
      return std::unexpected(sent.error());
  }
  return dialled;
}

std::expected<HttpAnswer, std::string> request(const HttpCall& call) {
  const auto deadline = deadline_after(call.timeout);
  auto line = send_request(call, deadline);
  if (!line) return std::unexpected(line.error());
  auto answer = read_answer(*line, call, deadline);
  if (!answer || answer->body.empty()) return answer;
  if (const auto coding = answer->headers.find("content-encoding");
      coding != answer->headers.end() && coding->second == "gzip") {
    auto plain = gunzip(answer->body, max_answer_bytes);
    if (!plain) return std::unexpected(plain.error());
    answer->body = std::move(*plain);
  }
  return answer;
}

}  // namespace io_real::net::http
