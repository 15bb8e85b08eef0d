// A UDP socket and a TCP socket at one address, in the host's network or in an allocation's.
#pragma once

#include <expected>
#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include <boost/asio/io_context.hpp>
#include <boost/asio/ip/udp.hpp>
#include <boost/asio/posix/stream_descriptor.hpp>

#include "core/world/dns.hpp"
#include "io-real/dns/connection.hpp"
#include "io-real/dns/handover.hpp"

namespace io_real::dns {

class Listener;

/// Where a query came from.
struct Sender {
  std::shared_ptr<Listener> listener;
  std::shared_ptr<Connection> connection;  // null for UDP
  core::Address address;

  void reply(std::string_view message) const;
};

class Listener : public std::enable_shared_from_this<Listener> {
 public:
  using Received = std::function<void(Sender, std::string_view message)>;

  Listener(boost::asio::io_context& context, core::world::ListenDns wanted,
           const std::filesystem::path& handover_folder, Received received);
  /// Starts to listen. `inherited` are two or three of its sockets from another process (handover.hpp), or none.
  /// Returns the error, or "".
  std::string open(std::vector<host::Fd> inherited);
  /// Opens the handover socket, unless it was inherited. Returns the error, or "".
  std::string prepare_handover();
  bool can_hand_over() const { return handover_.is_open(); }
  const std::filesystem::path& handover_file() const { return handover_file_; }
  std::vector<int> sockets() { return {udp_.native_handle(), tcp_.native_handle(), handover_.native_handle()}; }
  /// Gives the sockets and `services` to the first agent that asks. After that, the listener only sends responses.
  void offer(const std::shared_ptr<const std::string>& services);
  bool is_handed_over() const { return !tcp_.is_open(); }
  /// Whether no agent can ask for the sockets, because the network namespace or the handover file is gone.
  bool is_abandoned() const;
  /// Closes the sockets and all connections. `received` is not called again.
  void close();
  void send_datagram(const core::Address& to, std::string_view message);

  const core::world::ListenDns& wanted() const { return wanted_; }
  /// Whether a message from this address comes from a socket in the host's network.
  bool is_local(const core::Address& from) const;

 private:
  struct Peer {
    std::string ip;
    std::weak_ptr<Connection> connection;
  };
  std::string bind();
  void receive();
  void accept();
  void admit(boost::asio::ip::tcp::socket socket);

  core::world::ListenDns wanted_;
  Received received_;
  boost::asio::ip::udp::socket udp_;
  boost::asio::ip::tcp::acceptor tcp_;
  boost::asio::posix::stream_descriptor handover_;
  std::filesystem::path handover_file_;
  boost::asio::steady_timer accept_pause_;
  std::string local_source_;  // the IP address from which this host sends to the listener
  std::vector<Peer> peers_;   // oldest first
};

}  // namespace io_real::dns
