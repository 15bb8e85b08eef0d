// The agent's side of the standby (standby.hpp): starts it, keeps it up to date, and replaces it if it ends or hangs.
#pragma once

#include <boost/asio/steady_timer.hpp>
#include <memory>
#include <string>

#include "core/client/dns/standby.hpp"
#include "io-real/dns/queries.hpp"

namespace io_real::dns {

/// The first byte of a text for the standby.
enum class StandbyMessage : char {
  fallback = 'F',  // SetDnsFallback as JSON
  services = 'S',  // UpdateDnsCopy::services
  listener = 'L',  // lines with its allocation, address and namespace; it comes without sockets if it has closed
  query = 'Q',     // lines with the listener's allocation and the sender's address, and then a datagram
};

/// The standby takes over when this is destroyed.
class StandbyLink : public std::enable_shared_from_this<StandbyLink> {
 public:
  StandbyLink(boost::asio::io_context& context, const Queries::Listeners& listeners, std::string handover_folder)
      : listeners_(listeners), handover_folder_(std::move(handover_folder)), check_(context) {}

  void listener_changed(const std::string& alloc_id);
  /// The first call starts the standby.
  void set(const core::world::SetDnsFallback& fallback);
  void update(const core::world::UpdateDnsCopy& update);
  /// Leaves an open query to the standby. Returns false if that is not possible.
  bool pass_on(const Sender& sender, const std::string& bytes);

 private:
  void keep_running();
  void start();
  void send(StandbyMessage kind, const std::string& text, const std::vector<int>& sockets = {});
  void send_fallback();

  const Queries::Listeners& listeners_;
  std::string handover_folder_;
  boost::asio::steady_timer check_;
  core::client::DnsStandby known_;  // what a new standby must be told
  host::Fd socket_;
  host::Fd process_;
};

}  // namespace io_real::dns
