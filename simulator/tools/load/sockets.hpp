// Manages non-blocking outgoing TCP connections on a single thread.
#pragma once

#include <cstdint>
#include <expected>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/address.hpp"
#include "core/base/time.hpp"

namespace simulator::load {

/// Resolves "host[:port]" to addresses, or returns an error message.
std::expected<std::vector<core::Address>, std::string> resolve(const std::string& text, std::uint16_t default_port);
/// Raises the open file limit to the hard limit and returns it.
std::uint64_t raise_file_limit();
/// Reads the real wall clock, which the kernel also uses for receive timestamps.
core::WallTime wall_clock();

class Sockets {
 public:
  using Socket = int;
  /// Receives a socket's events. Its methods are called only from poll() and must not call any method of Sockets.
  class Owner {
   public:
    virtual void connected(Socket socket) = 0;
    /// `arrived` is when the kernel received the last of these bytes, regardless of when this process read them.
    virtual void received(Socket socket, std::string_view bytes, core::WallTime arrived) = 0;
    /// Called after the socket has been closed.
    virtual void closed(Socket socket, std::string reason) = 0;

   protected:
    ~Owner() = default;
  };

  Sockets();
  Sockets(const Sockets&) = delete;
  Sockets& operator=(const Sockets&) = delete;
  ~Sockets();

  /// Starts connecting to `to`. Returns the socket, or the system's error message on failure.
  std::expected<Socket, std::string> open(const core::Address& to, Owner& owner);
  /// Sends the bytes, and buffers any that the kernel cannot accept yet. Failures are reported by poll().
  void send(Socket socket, std::string_view bytes);
  /// Closes the socket. Its owner gets no further callbacks.
  void close(Socket socket);
  /// Waits up to `wait` for events and delivers them to the owners.
  void poll(core::Duration wait);

 private:
  struct Connection {
    Owner* owner = nullptr;  // null if the socket is not open
    bool is_connected = false;
    std::string unsent;
  };
  Connection& at(Socket socket) { return connections_[static_cast<std::size_t>(socket)]; }
  void finish_connecting(Socket socket);
  void flush(Socket socket);
  void read(Socket socket);
  void fail(Socket socket, std::string reason);
  void watch(Socket socket, int operation, bool for_writing) const;

  int epoll_;
  std::vector<Connection> connections_;  // indexed by socket
  std::vector<char> buffer_;
};

}  // namespace simulator::load
