#include "simulator/tools/load/sockets.hpp"

#include <netdb.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <sys/epoll.h>
#include <sys/resource.h>
#include <sys/socket.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <charconv>
#include <cstring>
#include <system_error>

#include <fmt/format.h>

#include "core/base/check.hpp"

namespace simulator::load {
namespace {

constexpr std::size_t read_bytes = 64 * 1024;
constexpr int events_a_poll = 128;
constexpr std::size_t ipv4_bytes = 4;
constexpr std::size_t ipv6_bytes = 16;

std::string error_text(std::string_view call, int error) {
  return fmt::format("{}: {}", call, std::generic_category().message(error));
}

socklen_t to_sockaddr(const core::Address& address, sockaddr_storage& out) {
  if (address.ip.size() == ipv4_bytes) {
    sockaddr_in v4{.sin_family = AF_INET, .sin_port = htons(address.port), .sin_addr = {}, .sin_zero = {}};
    std::memcpy(&v4.sin_addr, address.ip.data(), ipv4_bytes);
    std::memcpy(&out, &v4, sizeof v4);
    return sizeof v4;
  }
  sockaddr_in6 v6{};
  v6.sin6_family = AF_INET6;
  v6.sin6_port = htons(address.port);
  std::memcpy(&v6.sin6_addr, address.ip.data(), ipv6_bytes);
  std::memcpy(&out, &v6, sizeof v6);
  return sizeof v6;
}

std::string_view ip_of(const addrinfo& found) {
  if (found.ai_family == AF_INET)
    return {reinterpret_cast<const char*>(&reinterpret_cast<const sockaddr_in*>(found.ai_addr)->sin_addr), ipv4_bytes};
  return {reinterpret_cast<const char*>(&reinterpret_cast<const sockaddr_in6*>(found.ai_addr)->sin6_addr), ipv6_bytes};
}

core::WallTime arrival_of(msghdr& message) {
  const cmsghdr* const control = CMSG_FIRSTHDR(&message);
  if (control == nullptr || control->cmsg_type != SCM_TIMESTAMPNS) return wall_clock();
  timespec stamp{};
  std::memcpy(&stamp, CMSG_DATA(control), sizeof stamp);
  return {stamp.tv_sec * 1'000'000'000 + stamp.tv_nsec};
}

}  // namespace

std::expected<std::vector<core::Address>, std::string> resolve(const std::string& text, std::uint16_t default_port) {
  const auto malformed = [&] {
    return std::unexpected(fmt::format(
        "expects a server's RPC address as HOST or HOST:PORT (default port {}), found \"{}\"", default_port, text));
  };
  if (const auto address = core::Address::parse(text, default_port)) {
    if (address->port == 0) return malformed();
    return std::vector{*address};
  }
  const std::size_t colon = text.find(':');
  std::uint16_t port = default_port;
  if (colon != std::string::npos) {
    const char* const end = text.data() + text.size();
    const auto [stopped, error] = std::from_chars(text.data() + colon + 1, end, port);
    if (error != std::errc{} || stopped != end || port == 0) return malformed();
  }
  const std::string host = text.substr(0, colon);
  if (host.empty()) return malformed();
  addrinfo hints{};
  hints.ai_socktype = SOCK_STREAM;
  addrinfo* found = nullptr;
  if (const int error = getaddrinfo(host.c_str(), nullptr, &hints, &found); error != 0)
    return std::unexpected(fmt::format("\"{}\" cannot be resolved: {}", host, gai_strerror(error)));
  std::vector<core::Address> out;
  for (const addrinfo* one = found; one != nullptr; one = one->ai_next)
    if (const auto address = core::Address::from_bytes(ip_of(*one), port)) out.push_back(*address);
  freeaddrinfo(found);
  return out;
}

std::uint64_t raise_file_limit() {
  rlimit limit{};
  getrlimit(RLIMIT_NOFILE, &limit);
  const rlimit raised{limit.rlim_max, limit.rlim_max};
  return setrlimit(RLIMIT_NOFILE, &raised) == 0 ? raised.rlim_cur : limit.rlim_cur;
}

core::WallTime wall_clock() { return {core::Duration(std::chrono::system_clock::now().time_since_epoch()).count()}; }

Sockets::Sockets() : epoll_(epoll_create1(EPOLL_CLOEXEC)), buffer_(read_bytes) {
  core::check(epoll_ >= 0, "creating an epoll instance must succeed");
}

Sockets::~Sockets() {
  for (std::size_t socket = 0; socket < connections_.size(); ++socket)
    if (connections_[socket].owner != nullptr) ::close(static_cast<Socket>(socket));
  ::close(epoll_);
}

std::expected<Sockets::Socket, std::string> Sockets::open(const core::Address& to, Owner& owner) {
  sockaddr_storage address{};
  const socklen_t length = to_sockaddr(to, address);
  const Socket socket = ::socket(address.ss_family, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
  if (socket < 0) return std::unexpected(error_text("socket", errno));
  const int on = 1;
  setsockopt(socket, IPPROTO_TCP, TCP_NODELAY, &on, sizeof on);
  setsockopt(socket, SOL_SOCKET, SO_TIMESTAMPNS, &on, sizeof on);
  if (connect(socket, reinterpret_cast<const sockaddr*>(&address), length) != 0 && errno != EINPROGRESS) {
    std::string why = error_text("connect", errno);
    ::close(socket);
    return std::unexpected(std::move(why));
  }
  connections_.resize(std::max(connections_.size(), static_cast<std::size_t>(socket) + 1));
  at(socket).owner = &owner;
  watch(socket, EPOLL_CTL_ADD, true);
  return socket;
}

void Sockets::watch(Socket socket, int operation, bool for_writing) const {
  epoll_event wanted{};
  wanted.events = for_writing ? EPOLLIN | EPOLLOUT : EPOLLIN;
  wanted.data.fd = socket;
  core::check(epoll_ctl(epoll_, operation, socket, &wanted) == 0, "epoll_ctl() must succeed");
}

void Sockets::send(Socket socket, std::string_view bytes) {
  Connection& connection = at(socket);
  if (connection.is_connected && connection.unsent.empty()) {
    const ssize_t sent = ::send(socket, bytes.data(), bytes.size(), MSG_NOSIGNAL);
    if (sent > 0) bytes.remove_prefix(static_cast<std::size_t>(sent));
    if (!bytes.empty()) watch(socket, EPOLL_CTL_MOD, true);
  }
  connection.unsent += bytes;
}

void Sockets::close(Socket socket) {
  at(socket) = {};
  ::close(socket);
}

void Sockets::poll(core::Duration wait) {
  std::array<epoll_event, events_a_poll> events{};
  const auto milliseconds = std::chrono::ceil<std::chrono::milliseconds>(std::max(wait, core::Duration{}));
  const int count = epoll_wait(epoll_, events.data(), events_a_poll, static_cast<int>(milliseconds.count()));
  for (int i = 0; i < count; ++i) {
    const epoll_event& event = events[static_cast<std::size_t>(i)];
    const Socket socket = event.data.fd;
    if (!at(socket).is_connected) {
      finish_connecting(socket);
      continue;
    }
    if ((event.events & EPOLLOUT) != 0) flush(socket);
    if ((event.events & ~std::uint32_t{EPOLLOUT}) != 0) read(socket);
  }
}

void Sockets::finish_connecting(Socket socket) {
  int error = 0;
  socklen_t length = sizeof error;
  getsockopt(socket, SOL_SOCKET, SO_ERROR, &error, &length);
  if (error != 0) return fail(socket, error_text("connect", error));
  at(socket).is_connected = true;
  flush(socket);
  at(socket).owner->connected(socket);
}

void Sockets::flush(Socket socket) {
  std::string& unsent = at(socket).unsent;
  const ssize_t sent = unsent.empty() ? 0 : ::send(socket, unsent.data(), unsent.size(), MSG_NOSIGNAL);
  if (sent > 0) unsent.erase(0, static_cast<std::size_t>(sent));
  if (unsent.empty()) watch(socket, EPOLL_CTL_MOD, false);
}

void Sockets::read(Socket socket) {
  iovec room{buffer_.data(), buffer_.size()};
  alignas(cmsghdr) std::array<char, CMSG_SPACE(sizeof(timespec))> control{};
  msghdr message{};
  message.msg_iov = &room;
  message.msg_iovlen = 1;
  message.msg_control = control.data();
  message.msg_controllen = control.size();
  const ssize_t size = recvmsg(socket, &message, 0);
  if (size > 0)
    at(socket).owner->received(socket, {buffer_.data(), static_cast<std::size_t>(size)}, arrival_of(message));
  else if (size == 0)
    fail(socket, "EOF");
  else if (errno != EAGAIN && errno != EINTR)
    fail(socket, error_text("read", errno));
}

void Sockets::fail(Socket socket, std::string reason) {
  Owner* const owner = at(socket).owner;
  close(socket);
  owner->closed(socket, std::move(reason));
}

}  // namespace simulator::load
