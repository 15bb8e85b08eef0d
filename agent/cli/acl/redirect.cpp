#include "agent/cli/acl/redirect.hpp"

#include <cerrno>
#include <cstring>
#include <string_view>
#include <utility>

#include <netdb.h>
#include <netinet/in.h>
#include <sys/socket.h>
#include <sys/time.h>
#include <unistd.h>

#include <fmt/format.h>
#include <boost/url/parse.hpp>
#include <boost/url/url_view.hpp>

namespace agent::cli {
namespace {

constexpr std::string_view redirect_path = "/oidc/callback";
constexpr std::size_t max_request_bytes = 64 << 10;
/// Read timeout for each connection. It is needed because browsers open connections that they may never use.
constexpr timeval patience_with_silence{.tv_sec = 2, .tv_usec = 0};

std::string listen_error() { return std::strerror(errno); }

/// Returns a socket listening on `where`, or -1.
int listen_at(const addrinfo& where) {
  const int socket = ::socket(where.ai_family, where.ai_socktype | SOCK_CLOEXEC, where.ai_protocol);
  if (socket < 0) return -1;
  const int on = 1;
  ::setsockopt(socket, SOL_SOCKET, SO_REUSEADDR, &on, sizeof on);
  if (::bind(socket, where.ai_addr, where.ai_addrlen) == 0 && ::listen(socket, SOMAXCONN) == 0) return socket;
  const int why = errno;
  ::close(socket);
  errno = why;
  return -1;
}

/// Returns the port that the socket is bound to, or 0 on error.
int port_of(int socket) {
  sockaddr_storage at{};
  socklen_t size = sizeof at;
  if (::getsockname(socket, reinterpret_cast<sockaddr*>(&at), &size) != 0) return 0;
  return ntohs(at.ss_family == AF_INET6 ? reinterpret_cast<const sockaddr_in6&>(at).sin6_port
                                        : reinterpret_cast<const sockaddr_in&>(at).sin_port);
}

/// Reads the target of a GET request, such as "/oidc/callback?code=...". Returns "" if no GET request arrives.
std::string read_target(int connection) {
  std::string request;
  char bytes[4096];
  while (request.find("\r\n\r\n") == std::string::npos && request.size() < max_request_bytes) {
    const ssize_t count = ::recv(connection, bytes, sizeof bytes, 0);
    if (count <= 0) return "";
    request.append(bytes, static_cast<std::size_t>(count));
  }
  if (!request.starts_with("GET ")) return "";
  const auto end = request.find(' ', 4);
  return end == std::string::npos ? "" : request.substr(4, end - 4);
}

void answer_browser(int connection, std::string_view status, std::string_view words) {
  const std::string page = fmt::format(
      "<!DOCTYPE html><html lang=\"en\"><meta charset=\"utf-8\"><title>nomad login</title>"
      "<body style=\"font-family: system-ui; margin: 4em\"><p>{}</p></body></html>\n",
      words);
  const std::string answer =
      fmt::format("HTTP/1.1 {}\r\nContent-Type: text/html\r\nContent-Length: {}\r\nConnection: close\r\n\r\n{}", status,
                  page.size(), page);
  ::send(connection, answer.data(), answer.size(), MSG_NOSIGNAL);
}

}  // namespace

std::expected<RedirectListener, std::string> RedirectListener::open(const std::string& address) {
  const auto colon = address.rfind(':');
  if (colon == std::string::npos) return std::unexpected(fmt::format("address {}: missing port in address", address));
  std::string host = address.substr(0, colon);
  if (host.starts_with('[') && host.ends_with(']')) host = host.substr(1, host.size() - 2);
  addrinfo wanted{};
  wanted.ai_socktype = SOCK_STREAM;
  wanted.ai_flags = AI_PASSIVE;
  addrinfo* found = nullptr;
  const int error = ::getaddrinfo(host.empty() ? nullptr : host.c_str(), address.c_str() + colon + 1, &wanted, &found);
  if (error != 0) return std::unexpected(fmt::format("listen tcp {}: {}", address, ::gai_strerror(error)));
  int socket = -1;
  for (const addrinfo* one = found; one != nullptr && socket < 0; one = one->ai_next) socket = listen_at(*one);
  const std::string why = listen_error();
  ::freeaddrinfo(found);
  if (socket < 0) return std::unexpected(fmt::format("listen tcp {}: {}", address, why));
  return RedirectListener(socket,
                          fmt::format("http://{}:{}{}", address.substr(0, colon), port_of(socket), redirect_path));
}

RedirectListener::RedirectListener(RedirectListener&& other) noexcept
    : socket_(std::exchange(other.socket_, -1)), url_(std::move(other.url_)) {}

RedirectListener::~RedirectListener() {
  if (socket_ >= 0) ::close(socket_);
}

std::expected<std::map<std::string, std::string>, std::string> RedirectListener::wait() const {
  for (;;) {
    const int connection = ::accept4(socket_, nullptr, nullptr, SOCK_CLOEXEC);
    if (connection < 0 && (errno == EINTR || errno == ECONNABORTED)) continue;
    if (connection < 0) return std::unexpected(listen_error());
    ::setsockopt(connection, SOL_SOCKET, SO_RCVTIMEO, &patience_with_silence, sizeof patience_with_silence);
    const std::string target = read_target(connection);
    const auto url = boost::urls::parse_origin_form(target);
    const bool is_redirect = url && url->encoded_path() == redirect_path;
    if (!target.empty())
      answer_browser(
          connection, is_redirect ? "200 OK" : "404 Not Found",
          is_redirect
              ? "Received the identity provider's response. You can close this page and return to your terminal."
              : "Page not found.");
    ::close(connection);
    if (!is_redirect) continue;
    std::map<std::string, std::string> query;
    for (const auto& parameter : url->params()) query.try_emplace(std::string(parameter.key), parameter.value);
    return query;
  }
}

}  // namespace agent::cli
