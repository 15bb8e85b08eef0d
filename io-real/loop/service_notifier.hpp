// Tells systemd how far the agent is, by the protocol of sd_notify(3). Outside systemd it does nothing.
#pragma once

#include <chrono>
#include <string>
#include <string_view>

#include "core/world/machine.hpp"

namespace io_real::loop {

struct ServiceConfig {
  std::string notify_socket;             // empty: nobody listens
  std::chrono::microseconds watchdog{};  // zero: there is none
};

/// Reads NOTIFY_SOCKET and WATCHDOG_USEC, and removes them from the environment, so that no task or helper speaks for
/// the agent. Call it before any thread is started.
ServiceConfig take_service_config();

class ServiceNotifier {
 public:
  explicit ServiceNotifier(ServiceConfig config);
  ~ServiceNotifier();
  ServiceNotifier(const ServiceNotifier&) = delete;
  ServiceNotifier& operator=(const ServiceNotifier&) = delete;

  bool is_heard() const { return socket_ >= 0; }
  /// Says what has changed since the last call.
  void follow(core::world::Phase phase);
  void reloading();
  /// `error` is empty if the new configuration is in force.
  void reloaded(std::string_view error);
  /// The loop is alive. That feeds the watchdog, and gives a stop that drains the node more time.
  void beat();
  std::chrono::microseconds beat_interval() const;

 private:
  /// False: it is worth another try.
  bool send(const std::string& message) const;

  ServiceConfig config_;
  int socket_ = -1;
  core::world::Phase told_ = core::world::Phase::starting;
};

}  // namespace io_real::loop
