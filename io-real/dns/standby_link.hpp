// The agent's side of the standby (standby.hpp): starts it, keeps it up to date, and replaces it if it ends or hangs.
#pragma once

#include <boost/asio/steady_timer.hpp>
#include <memory>
#include <string>

#include "io-real/dns/queries.hpp"

namespace io_real::dns {

/// The standby takes over when this is destroyed.
class StandbyLink : public std::enable_shared_from_this<StandbyLink> {
 public:
  StandbyLink(boost::asio::io_context& context, const Queries::Listeners& listeners, std::string handover_folder)
      : listeners_(listeners), handover_folder_(std::move(handover_folder)), check_(context) {}

  void listener_changed(const std::string& alloc_id);
  /// The first call starts the standby.
  void set(const core::world::SetDnsFallback& fallback);

 private:
  void keep_running();
  void start();
  void send(const std::string& text, const std::vector<int>& files);

  const Queries::Listeners& listeners_;
  std::string handover_folder_;
  boost::asio::steady_timer check_;
  std::string fallback_;  // as JSON
  host::Fd socket_;
  host::Fd process_;
};

}  // namespace io_real::dns
