// Sends one query to a recursor and waits for its response. Each exchange has its own port and a random ID, which
// makes forged responses hard (RFC 5452).
#pragma once

#include <expected>
#include <functional>
#include <memory>
#include <string>

#include <boost/asio/io_context.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/ip/udp.hpp>
#include <boost/asio/steady_timer.hpp>

#include "core/world/dns.hpp"
#include "io-real/dns/parser.hpp"

namespace io_real::dns {

class Exchange : public std::enable_shared_from_this<Exchange> {
 public:
  /// Receives the response with the query's original ID, or an error. It is called once, unless cancel() comes first.
  using Done = std::function<void(const std::expected<std::string, std::string>&)>;

  Exchange(boost::asio::io_context& context, Parser parser, Message query, Done done);
  void start(const core::world::ForwardDns& forward, bool is_tcp, std::string_view bytes);
  void cancel();
  enum class Failure : std::uint8_t { unreachable, silence, refusal, server_failure };
  /// Valid once `done` has received an error.
  Failure failure() const { return failure_; }

 private:
  void receive_datagram();
  void write_stream();
  void read_stream();
  bool take(std::string_view bytes);
  void fail(boost::system::error_code error);
  void finish(const std::expected<std::string, std::string>& result);

  Parser parser_;
  Message query_;  // with the random ID
  std::uint16_t original_id_;
  Done done_;
  boost::asio::ip::udp::socket udp_;
  boost::asio::ip::tcp::socket tcp_;
  boost::asio::steady_timer timeout_;
  std::string buffer_;
  Failure failure_ = Failure::unreachable;
};

}  // namespace io_real::dns
