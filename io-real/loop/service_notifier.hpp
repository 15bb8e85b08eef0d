// Reports the agent's state to systemd with the sd_notify(3) protocol. Does nothing without systemd.
#pragma once

#include <chrono>
#include <string>
#include <string_view>

#include "core/world/machine.hpp"

namespace io_real::loop {

struct ServiceConfig {
  std::string notify_socket;             // if empty, no notifications are sent
  std::chrono::microseconds watchdog{};  // zero disables the watchdog
};

/// Reads NOTIFY_SOCKET and WATCHDOG_USEC, and removes them from the environment so that tasks and helpers do not
/// inherit them. Call it before starting any thread.
ServiceConfig take_service_config();

class ServiceNotifier {
 public:
  explicit ServiceNotifier(ServiceConfig config);
  ~ServiceNotifier();
  ServiceNotifier(const ServiceNotifier&) = delete;
  ServiceNotifier& operator=(const ServiceNotifier&) = delete;

  bool is_heard() const { return socket_ >= 0; }
  /// Notifies systemd if the phase has changed.
  void follow(core::world::Phase phase);
  void reloading();
  /// Reports that a reload has finished. `error` is empty if the new configuration was applied.
  void reloaded(std::string_view error);
  /// Tells systemd that the event loop is alive. This resets the watchdog and, while the agent is stopping, extends the
  /// stop timeout.
  void beat();
  std::chrono::microseconds beat_interval() const;

 private:
  /// Sends a notification. Returns false if there is no socket or systemd's queue is full.
  bool send(const std::string& message) const;

  ServiceConfig config_;
  int socket_ = -1;
  core::world::Phase reported_ = core::world::Phase::starting;
};

}  // namespace io_real::loop
