// Implements `nomad alloc port-forward`. Each accepted connection gets its own WebSocket, so one that stalls or breaks
// affects no other. The target is looked up for each connection, so a service is followed to its new allocation.
#include <netdb.h>
#include <netinet/tcp.h>
#include <sys/socket.h>

#include <array>
#include <atomic>
#include <cstring>
#include <list>
#include <thread>

#include <fmt/format.h>

#include "agent/cli/lookup.hpp"
#include "core/base/base64.hpp"
#include "core/base/text.hpp"
#include "io-real/host/system/fd.hpp"

namespace agent::cli {
namespace {

using io_real::host::Fd;
using io_real::net::http::WebSocketCall;

constexpr std::size_t max_forwarded_connections = 80;  // by default, an agent allows 100 from one address
constexpr int intervals_a_heartbeat = 50;              // ten seconds; pings do not arrive while the output is stalled

/// Relays one local connection in both directions, with the messages of an exec session.
class ForwardedConnection {
 public:
  ForwardedConnection(Streams& io, Fd socket, WebSocketCall talk)
      : io_(io), socket_(std::move(socket)), thread_([this, talk = std::move(talk)] { run(talk); }) {}
  bool has_ended() const { return has_ended_; }

 private:
  void run(WebSocketCall talk) {
    WebSocketCall::Send send;
    std::jthread sender;
    talk.opened = [&](const auto& its_send) {
      send = its_send;
      sender = std::jthread([&](const std::stop_token& stop) { upload(send, stop); });
    };
    talk.on_message = [this](std::string_view message) { download(parse_json(message).value_or(Json())); };
    talk.at_intervals = [&, intervals = std::int64_t{0}]() mutable {
      if (++intervals % intervals_a_heartbeat == 0) send("{}");
      return !is_broken_;
    };
    const auto closed = io_.talk(std::move(talk));
    // A reset tells the program that what it has received may be incomplete.
    const linger reset{.l_onoff = 1, .l_linger = 0};
    if (!has_all_) ::setsockopt(socket_.get(), SOL_SOCKET, SO_LINGER, &reset, sizeof reset);
    if (!has_all_ && !is_broken_) io_.err("Connection closed: " + (closed ? closed->reason : closed.error()) + "\n");
    sender.request_stop();
    ::shutdown(socket_.get(), SHUT_RD);  // wakes the sender
    sender = {};
    socket_.reset();
    has_ended_ = true;
  }

  void upload(const WebSocketCall::Send& send, const std::stop_token& stop) {
    std::array<char, 32 * 1024> buffer;
    while (!stop.stop_requested()) {
      const auto count = ::recv(socket_.get(), buffer.data(), buffer.size(), 0);
      if (count < 0 && errno == EINTR) continue;
      if (count < 0) is_broken_ = true;
      if (count == 0) send(R"({"stdin":{"close":true}})");
      if (count <= 0) return;
      send(R"({"stdin":{"data":")" + core::base::to_base64({buffer.data(), static_cast<std::size_t>(count)}) + "\"}}");
    }
  }

  void download(const Json& message) {
    const std::string bytes = core::base::from_base64(text(at(message, {"stdout", "data"}))).value_or("");
    for (std::string_view rest = bytes; !rest.empty() && !is_broken_;) {
      const auto count = ::send(socket_.get(), rest.data(), rest.size(), MSG_NOSIGNAL);
      if (count < 0 && errno != EINTR) is_broken_ = true;
      if (count > 0) rest.remove_prefix(static_cast<std::size_t>(count));
    }
    if (!truth(at(message, {"stdout", "close"}))) return;
    has_all_ = true;
    ::shutdown(socket_.get(), SHUT_WR);
  }

  Streams& io_;
  Fd socket_;
  std::atomic<bool> is_broken_ = false, has_all_ = false, has_ended_ = false;
  std::jthread thread_;  // last, because it uses the other members
};

struct ForwardTarget {
  std::string service;  // empty if the allocation is fixed
  std::string alloc, port;

  std::string path() const { return "/v1/client/allocation/" + url_escaped(alloc) + "/port-forward"; }
};

/// Returns the description of the target's port. A service stays with its instance for as long as that serves.
std::expected<Json, ApiError> look_up(Api& api, ForwardTarget& target) {
  if (!target.service.empty()) {
    const auto listed = api.get("/v1/service/" + url_escaped(target.service), {{"serving", "true"}});
    if (!listed) return listed;
    const auto instances = items(*listed);
    if (instances.empty())
      return std::unexpected(ApiError{0, fmt::format("service {} has no serving instance", quoted(target.service))});
    const Json* chosen = &instances.front();
    for (const Json& one : instances) {
      if (text(one, "JobID") != text(*chosen, "JobID"))
        return std::unexpected(ApiError{0, "several jobs have this service; name an allocation"});
      if (text(one, "AllocID") == target.alloc) chosen = &one;
    }
    target.alloc = text(*chosen, "AllocID");
    target.port = std::to_string(number(*chosen, "Port"));
  }
  return api.get(target.path(), {{"port", target.port}});
}

/// Returns the socket, and the port that it has got.
std::expected<std::pair<Fd, std::string>, std::string> listen_at(const std::string& address, const std::string& port) {
  addrinfo hints{};
  hints.ai_flags = AI_NUMERICHOST | AI_NUMERICSERV;
  hints.ai_socktype = SOCK_STREAM;
  addrinfo* found = nullptr;
  if (::getaddrinfo(address.c_str(), port.c_str(), &hints, &found) != 0)
    return std::unexpected("-bind must be an IP address");
  const std::unique_ptr<addrinfo, decltype(&::freeaddrinfo)> owner(found, ::freeaddrinfo);
  Fd socket(::socket(found->ai_family, SOCK_STREAM | SOCK_CLOEXEC, 0));
  const int on = 1;
  std::array<char, NI_MAXSERV> got{};
  if (!socket || ::setsockopt(socket.get(), SOL_SOCKET, SO_REUSEADDR, &on, sizeof on) != 0 ||
      ::setsockopt(socket.get(), IPPROTO_TCP, TCP_NODELAY, &on, sizeof on) != 0 ||
      ::bind(socket.get(), found->ai_addr, found->ai_addrlen) != 0 || ::listen(socket.get(), SOMAXCONN) != 0 ||
      ::getsockname(socket.get(), found->ai_addr, &found->ai_addrlen) != 0)
    return std::unexpected(std::strerror(errno) + std::string(". Choose another local port, or 0 for a free one."));
  ::getnameinfo(found->ai_addr, found->ai_addrlen, nullptr, 0, got.data(), got.size(), NI_NUMERICSERV);
  return std::pair(std::move(socket), std::string(got.data()));
}

int forward_connections(Call& call, Fd listener, ForwardTarget target) {
  std::list<ForwardedConnection> open;
  while (true) {
    Fd socket(::accept4(listener.get(), nullptr, nullptr, SOCK_CLOEXEC));
    if (!socket && (errno == EINTR || errno == ECONNABORTED)) continue;
    if (!socket) return call.fail(fmt::format("Error accepting a connection: {}", std::strerror(errno)));
    open.remove_if([](const ForwardedConnection& one) { return one.has_ended(); });
    auto found = look_up(call.api(), target);
    if (open.size() == max_forwarded_connections)
      found = std::unexpected(ApiError{0, fmt::format("{} connections are open, which is the limit", open.size())});
    if (found) {
      open.emplace_back(call.io(), std::move(socket), call.api().websocket(target.path(), {{"port", target.port}}));
      continue;
    }
    call.error("Connection refused: " + found.error().text);
    if (found.error().status != 404 || !target.service.empty()) continue;
    listener.reset();
    return 1;
  }
}

}  // namespace

int alloc_port_forward(Call& call) {
  bool service = false;
  std::string address = "127.0.0.1";
  call.flags.add("service", service, "Treat the argument as a Nomad service. Only a local port may follow it.");
  call.flags.add("bind", address, "The local IP address to listen on. Default 127.0.0.1.", "address");
  if (!call.parse()) return call.exit();
  if (call.args.size() != 2 && !(service && call.args.size() == 1))
    return call.usage("This command takes <allocation> [<local port>:]<port>, or -service <service> [<local port>]");
  ForwardTarget target{service ? call.args[0] : "", "", ""};
  std::string local = call.args.size() == 2 ? call.args[1] : "";
  if (!service) {
    target.port = local.substr(local.find(':') + 1);
    local.resize(local.contains(':') ? local.find(':') : 0);
    const auto id = find_alloc(call, call.args[0]);
    if (!id) return id.error();
    target.alloc = *id;
  }
  if (!local.empty() && !core::base::parse_number<std::uint16_t>(local))
    return call.usage(fmt::format("The local port {} is not a number from 0 to 65535", quoted(local)));
  if (!call.io().runs_programs) return call.fail("Port forwarding cannot be simulated");
  const auto port = look_up(call.api(), target);
  if (!port) return call.fail("Error finding the port: " + port.error().text);
  if (local.empty()) local = std::to_string(number(*port, number(*port, "To") > 0 ? "To" : "Value"));
  auto listener = listen_at(address, local);
  if (!listener)
    return call.fail(fmt::format("Error listening on port {} of {}: {}", local, address, listener.error()));
  call.output(fmt::format("Forwarding port {} of {} to port {} of allocation {}", listener->second, address,
                          quoted(text(*port, "Label")), quoted(call.style().id(target.alloc))));
  return forward_connections(call, std::move(listener->first), std::move(target));
}

}  // namespace agent::cli
