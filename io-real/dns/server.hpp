// Carries out the effects in core/world/dns.hpp on the loop's thread. Until the first ListenDns it allocates nothing
// and does not load ldns.
#pragma once

#include <memory>

#include "io-real/net/report.hpp"

namespace io_real::dns {

class Server {
 public:
  Server(boost::asio::io_context& context, net::Report report);
  ~Server();

  void carry_out(const core::world::ListenDns& listen);
  void carry_out(const core::world::CloseDns& close);
  void carry_out(const core::world::AnswerDns& answer);
  void carry_out(const core::world::ForwardDns& forward);
  void carry_out(const core::world::SetDnsFallback& fallback);
  /// Fails the open queries, and leaves the sockets to the standby (standby.hpp).
  void stop();

 private:
  struct State;
  boost::asio::io_context& context_;
  net::Report report_;
  std::unique_ptr<State> state_;
};

}  // namespace io_real::dns
