// Carries out the effects in core/world/dns.hpp on the loop's thread. Until the first ListenDns it allocates nothing
// and does not load ldns.
#pragma once

#include <filesystem>
#include <functional>
#include <memory>
#include <string>

#include "io-real/net/report.hpp"

namespace io_real::dns {

class Server {
 public:
  using Log = std::function<void(const core::world::Logged&)>;
  /// `handover_folder` is for the sockets of handover.hpp. Its parent must be private to the agent.
  Server(boost::asio::io_context& context, std::filesystem::path handover_folder, net::Report report, Log log);
  ~Server();

  void carry_out(const core::world::ListenDns& listen);
  void carry_out(const core::world::CloseDns& close);
  void carry_out(const core::world::AnswerDns& answer);
  void carry_out(const core::world::ForwardDns& forward);
  void carry_out(const core::world::SetDnsFallback& fallback);
  void carry_out(const core::world::UpdateDnsCopy& update);
  /// Leaves the sockets and the open queries to the standby (standby.hpp).
  void stop();

 private:
  struct State;
  std::string open(const core::world::ListenDns& listen, std::string* services);

  boost::asio::io_context& context_;
  std::filesystem::path handover_folder_;
  net::Report report_;
  Log log_;
  std::unique_ptr<State> state_;
};

}  // namespace io_real::dns
