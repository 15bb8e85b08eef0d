// Outgoing TCP connections without blocking, on one thread.
#pragma once

#include <cstdint>
#include <expected>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/address.hpp"
#include "core/base/time.hpp"

namespace simulator::load {

/// The addresses of "host[:port]". The error is a sentence.
std::expected<std::vector<core::Address>, std::string> resolve(const std::string& text, std::uint16_t default_port);
/// Raises the process's limit of open files as far as it may, and returns it.
std::uint64_t raise_file_limit();
/// The machine's wall clock, by which the kernel stamps what arrives.
core::WallTime wall_clock();

class Sockets {
 public:
  using Socket = int;
  /// Hears what happens to a socket, from within poll() only. It must not call back.
  class Owner {
   public:
    virtual void connected(Socket socket) = 0;
    /// `arrived`: when the kernel got the last of these bytes, however long this process took to read them.
    virtual void received(Socket socket, std::string_view bytes, core::WallTime arrived) = 0;
    /// The socket is closed already.
    virtual void closed(Socket socket, std::string reason) = 0;

   protected:
    ~Owner() = default;
  };

  Sockets();
  Sockets(const Sockets&) = delete;
  Sockets& operator=(const Sockets&) = delete;
  ~Sockets();

  /// The error is the system's text.
  std::expected<Socket, std::string> open(const core::Address& to, Owner& owner);
  /// What the kernel does not take now is sent later. A failure shows in poll().
  void send(Socket socket, std::string_view bytes);
  /// Its owner hears no more of it.
  void close(Socket socket);
  /// Waits at most so long for something to happen, and tells the owners.
  void poll(core::Duration wait);

 private:
  struct Connection {
    Owner* owner = nullptr;  // null: not open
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
  std::vector<Connection> connections_;  // by socket
  std::vector<char> buffer_;
};

}  // namespace simulator::load
