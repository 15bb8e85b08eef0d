#include "io-real/dns/listener.hpp"

#include <fcntl.h>
#include <sched.h>

#include <algorithm>
#include <cerrno>
#include <chrono>
#include <system_error>
#include <thread>
#include <utility>

#include "io-real/dns/parser.hpp"
#include "io-real/host/system/fd.hpp"
#include "io-real/net/endpoint.hpp"
#include "io-real/net/go_error.hpp"
#include "io-real/thread/signals_blocked.hpp"

namespace io_real::dns {
namespace {

constexpr int datagrams_per_turn = 64;
constexpr int receive_buffer_bytes = 1024 * 1024;
constexpr std::size_t max_connections = 256;
constexpr std::ptrdiff_t max_connections_of_address = 64;
constexpr std::chrono::milliseconds accept_pause{100};

// A socket stays in the namespace in which it was created. A temporary thread creates it, so the loop never leaves its
// own namespace.
std::string in_namespace(const std::string& path, const std::function<std::string()>& work) {
  std::string error;
  try {
    const thread::SignalsBlocked blocked;
    std::thread([&] {
      const host::Fd space(::open(path.c_str(), O_RDONLY | O_CLOEXEC));
      const int failure = space && ::setns(space.get(), CLONE_NEWNET) == 0 ? 0 : errno;
      error = failure == 0 ? work() : "join network namespace " + path + ": " + net::go_error(failure);
    }).join();
  } catch (const std::system_error& failure) {
    error = failure.what();
  }
  return error;
}

}  // namespace

void Sender::reply(std::string_view message) const {
  if (connection)
    connection->send(message);
  else
    listener->send_datagram(address, message);
}

Listener::Listener(boost::asio::io_context& context, core::world::ListenDns wanted,
                   const std::filesystem::path& handover_folder, Received received)
    : wanted_(std::move(wanted)),
      received_(std::move(received)),
      udp_(context),
      tcp_(context),
      handover_(context),
      handover_file_(handover_path(handover_folder, wanted_)),
      accept_pause_(context) {}

std::string Listener::bind() {
  const auto datagrams = net::udp_endpoint(wanted_.address);
  const auto streams = net::tcp_endpoint(wanted_.address);
  boost::system::error_code error;
  udp_.open(datagrams.protocol(), error);
  if (!error) udp_.bind(datagrams, error);
  if (!error) udp_.non_blocking(true, error);
  if (error) return net::listen_error("udp", wanted_.address, "bind", error.value());
  tcp_.open(streams.protocol(), error);
  if (!error) tcp_.set_option(boost::asio::socket_base::reuse_address(true), error);
  if (!error) tcp_.bind(streams, error);
  if (!error) tcp_.listen(boost::asio::socket_base::max_listen_connections, error);
  if (error) return net::listen_error("tcp", wanted_.address, "bind", error.value());
  udp_.set_option(boost::asio::socket_base::receive_buffer_size(receive_buffer_bytes), error);
  return "";
}

std::string Listener::open(std::vector<host::Fd> inherited) {
  const auto datagrams = net::udp_endpoint(wanted_.address);
  boost::system::error_code error;
  if (!inherited.empty()) {
    udp_.assign(datagrams.protocol(), inherited[0].release(), error);
    if (!error) udp_.non_blocking(true, error);
    if (!error) tcp_.assign(net::tcp_endpoint(wanted_.address).protocol(), inherited[1].release(), error);
    if (!error && inherited.size() == sockets_of_listener) handover_.assign(inherited[2].release(), error);
  } else {
    std::string failure =
        wanted_.alloc_id.empty() ? bind() : in_namespace(wanted_.network_namespace, [this] { return bind(); });
    if (!failure.empty()) return failure;
  }
  if (error) return net::listen_error("udp", wanted_.address, "open", error.value());
  // For a secondary address, the kernel sends from the interface's primary one.
  boost::asio::ip::udp::socket probe(udp_.get_executor());
  probe.connect(datagrams, error);
  if (!error) local_source_ = net::address_of(probe.local_endpoint(error).address(), 0).ip;
  receive();
  accept();
  return "";
}

std::string Listener::prepare_handover() {
  if (handover_.is_open()) return "";
  auto socket = open_handover(handover_file_);
  if (!socket) return socket.error();
  boost::system::error_code error;
  handover_.assign(socket->get(), error);
  if (error) return error.message();
  socket->release();
  return "";
}

bool Listener::is_abandoned() const {
  return handover_file_ != handover_path(handover_file_.parent_path(), wanted_) ||
         (::access(handover_file_.c_str(), F_OK) != 0 && errno == ENOENT);
}

void Listener::offer(const std::shared_ptr<const std::string>& services) {
  handover_.async_wait(boost::asio::posix::descriptor_base::wait_read,
                       [this, self = shared_from_this(), services](boost::system::error_code error) {
                         if (error || is_handed_over()) return;
                         if (!hand_over(sockets(), *services)) return offer(services);
                         handover_.close(error);
                         tcp_.close(error);
                       });
}

void Listener::close() {
  // Another process has the sockets too, so closing alone would leave them registered with epoll.
  boost::system::error_code ignored;
  host::Fd(udp_.release(ignored)).reset();
  host::Fd(tcp_.release(ignored)).reset();
  handover_.close(ignored);
  accept_pause_.cancel();
  for (const Peer& peer : std::exchange(peers_, {}))
    if (const auto connection = peer.connection.lock()) connection->close();
}

bool Listener::is_local(const core::Address& from) const {
  return wanted_.alloc_id.empty() && (from.ip == local_source_ || from.ip == wanted_.address.ip || from.is_loopback());
}

void Listener::send_datagram(const core::Address& to, std::string_view message) {
  boost::system::error_code lost;
  udp_.send_to(boost::asio::buffer(message), net::udp_endpoint(to), 0, lost);
}

void Listener::receive() {
  udp_.async_wait(boost::asio::socket_base::wait_read,
                  [this, self = shared_from_this()](boost::system::error_code error) {
                    if (!udp_.is_open() || is_handed_over()) return;
                    std::array<char, max_query_bytes> buffer;
                    for (int count = 0; count < datagrams_per_turn; ++count) {
                      boost::asio::ip::udp::endpoint from;
                      const std::size_t size = udp_.receive_from(boost::asio::buffer(buffer), from, 0, error);
                      if (error) break;
                      received_({self, nullptr, net::address_of(from.address(), from.port())}, {buffer.data(), size});
                    }
                    receive();
                  });
}

void Listener::accept() {
  tcp_.async_accept(
      [this, self = shared_from_this()](boost::system::error_code error, boost::asio::ip::tcp::socket socket) {
        if (!tcp_.is_open()) return;
        if (!error) {
          admit(std::move(socket));
          return accept();
        }
        // Without free descriptors, an immediate retry would spin.
        accept_pause_.expires_after(accept_pause);
        accept_pause_.async_wait([self](boost::system::error_code) { self->accept(); });
      });
}

// At a limit, the oldest connection is closed, so idle connections cannot lock a new one out.
void Listener::admit(boost::asio::ip::tcp::socket socket) {
  boost::system::error_code gone;
  const auto remote = socket.remote_endpoint(gone);
  if (gone) return;
  const core::Address from = net::address_of(remote.address(), remote.port());
  std::erase_if(peers_, [](const Peer& peer) { return peer.connection.expired(); });
  const bool has_too_many = std::ranges::count(peers_, from.ip, &Peer::ip) >= max_connections_of_address;
  if (has_too_many || peers_.size() >= max_connections) {
    const auto oldest = has_too_many ? std::ranges::find(peers_, from.ip, &Peer::ip) : peers_.begin();
    oldest->connection.lock()->close();
    peers_.erase(oldest);
  }
  net::set_stream_options(socket);
  const auto connection = std::make_shared<Connection>(
      std::move(socket), [self = shared_from_this(), from](Connection& source, std::string_view message) {
        self->received_({self, source.shared_from_this(), from}, message);
      });
  peers_.push_back({from.ip, connection});
  connection->start();
}

}  // namespace io_real::dns
