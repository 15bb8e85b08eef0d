#include "io-real/loop/relay_sockets.hpp"

#include <sys/un.h>

#include <array>
#include <string_view>
#include <vector>

#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/write.hpp>

#include "core/base/address.hpp"
#include "io-real/net/http/task_listener.hpp"

namespace io_real::loop {
namespace {

using Listener = net::http::TaskListener;
using Tcp = boost::asio::ip::tcp;
using Endpoint = boost::asio::generic::stream_protocol::endpoint;

// Limits the connections per socket, so that a task cannot exhaust the agent's descriptors. The value is above Consul's
// default limit of 200 connections per address.
constexpr std::size_t max_relayed_connections = 256;
constexpr std::size_t relay_buffer_bytes = 16 * 1024;

}  // namespace

/// A proxied connection, kept alive by its pending operations.
class RelayedConnection : public std::enable_shared_from_this<RelayedConnection> {
 public:
  RelayedConnection(boost::asio::io_context& loop, Listener::Socket accepted)
      : resolver_(loop), sides_{std::move(accepted), Listener::Socket(loop)} {}

  void dial(std::string_view address) {
    constexpr std::string_view unix_scheme = "unix://";
    if (address.starts_with(unix_scheme)) {
      const std::string path(address.substr(unix_scheme.size()));
      if (path.size() < sizeof(sockaddr_un::sun_path)) connect({boost::asio::local::stream_protocol::endpoint(path)});
    } else if (const auto known = core::Address::parse(address, 0)) {
      boost::system::error_code error;
      const auto ip = boost::asio::ip::make_address(known->ip_text(), error);
      if (!error) connect({Tcp::endpoint(ip, known->port)});
    } else {
      resolve(address);
    }
  }

  void end() {
    is_ended_ = true;
    resolver_.cancel();
    for (Listener::Socket& side : sides_) close(side);
  }

 private:
  static constexpr std::size_t task = 0;
  static constexpr std::size_t service = 1;

  static void close(Listener::Socket& socket) {
    boost::system::error_code ignored;
    socket.close(ignored);
  }

  void resolve(std::string_view address) {
    const std::size_t colon = address.rfind(':');
    resolver_.async_resolve(
        address.substr(0, colon), address.substr(colon + 1),
        [self = shared_from_this()](boost::system::error_code, const Tcp::resolver::results_type& found) {
          std::vector<Endpoint> all;
          for (const auto& one : found) all.emplace_back(one.endpoint());
          self->connect(std::move(all));
        });
  }

  // Tries the endpoints in order. If all fail, this object is destroyed, which closes the task's connection.
  void connect(std::vector<Endpoint> endpoints) {
    if (endpoints.empty() || is_ended_) return;
    const Endpoint first = endpoints.front();
    endpoints.erase(endpoints.begin());
    close(sides_[service]);
    sides_[service].async_connect(
        first, [self = shared_from_this(), rest = std::move(endpoints)](boost::system::error_code error) {
          if (error) return self->connect(rest);
          self->sides_[service].set_option(Tcp::no_delay(true), error);  // fails harmlessly on a Unix socket
          self->pass_on(task);
          self->pass_on(service);
        });
  }

  void pass_on(std::size_t from) {
    sides_[from].async_read_some(boost::asio::buffer(buffers_[from]),
                                 [self = shared_from_this(), from](boost::system::error_code error, std::size_t size) {
                                   if (!error) return self->write(from, size);
                                   if (error != boost::asio::error::eof) return self->end();
                                   // Half-close, because a response may still follow.
                                   self->sides_[1 - from].shutdown(Listener::Socket::shutdown_send, error);
                                 });
  }

  void write(std::size_t from, std::size_t size) {
    boost::asio::async_write(sides_[1 - from], boost::asio::buffer(buffers_[from].data(), size),
                             [self = shared_from_this(), from](boost::system::error_code error, std::size_t) {
                               error ? self->end() : self->pass_on(from);
                             });
  }

  Tcp::resolver resolver_;
  std::array<Listener::Socket, 2> sides_;
  std::array<std::array<char, relay_buffer_bytes>, 2> buffers_{};  // one read buffer per side
  bool is_ended_ = false;
};

class RelaySockets::Socket {
 public:
  Socket(boost::asio::io_context& loop, int socket, std::string to)
      : address(std::move(to)),
        listener_(std::make_shared<Listener>(
            loop, socket, [this, &loop](Listener::Socket accepted) { take(loop, std::move(accepted)); })) {
    listener_->start();
  }
  Socket(const Socket&) = delete;
  Socket& operator=(const Socket&) = delete;
  ~Socket() {
    for (const auto& weak : connections_)
      if (const auto connection = weak.lock()) connection->end();
  }

  std::string address;

 private:
  void take(boost::asio::io_context& loop, Listener::Socket accepted) {
    std::erase_if(connections_, [](const auto& weak) { return weak.expired(); });
    if (connections_.size() >= max_relayed_connections) return;
    const auto connection = std::make_shared<RelayedConnection>(loop, std::move(accepted));
    connections_.push_back(connection);
    connection->dial(address);
  }

  std::shared_ptr<Listener> listener_;
  std::vector<std::weak_ptr<RelayedConnection>> connections_;
};

RelaySockets::RelaySockets(boost::asio::io_context& loop) : loop_(loop) {}
RelaySockets::~RelaySockets() = default;

bool RelaySockets::redirect(const core::world::OpenRelaySocket& wanted) {
  const auto found = sockets_.find({wanted.key.alloc_id, wanted.path});
  if (found != sockets_.end()) found->second->address = wanted.address;
  return found != sockets_.end();
}

void RelaySockets::open(const core::world::OpenRelaySocket& wanted, int socket) {
  sockets_[{wanted.key.alloc_id, wanted.path}] = std::make_unique<Socket>(loop_, socket, wanted.address);
}

void RelaySockets::close(const core::world::CloseRelaySocket& gone) { sockets_.erase({gone.key.alloc_id, gone.path}); }

void RelaySockets::close_all() { sockets_.clear(); }

}  // namespace io_real::loop
