// Handles configuration reloads and holds the reloaded settings. The shell reads the files, and Config itself never
// changes. Parts that hold a reloadable setting have their own on(world::Reloaded).
#pragma once

#include <optional>

#include <boost/json/value.hpp>

#include "core/agent/halves/client_half.hpp"
#include "core/agent/requests/replies.hpp"

namespace core::agent {

class Settings {
 public:
  Settings(const Config& config, ServerHalf& server, ClientHalf& client, Replies& replies)
      : config_(config), server_(server), client_(client), replies_(replies) {}

  /// Returns the current configuration, as shown by /v1/agent/self.
  const boost::json::value& shown() const { return shown_ ? *shown_ : config_.shown; }
  /// Returns the current `telemetry` block. A reload replaces its webhook and its heartbeat.
  const core::telemetry::Config& telemetry() const { return telemetry_ ? *telemetry_ : config_.telemetry; }

  using Hooks = parts::Hooks<Routed<api::ReloadAgent>, world::Reloaded>;
  void on(Turn& turn, const Routed<api::ReloadAgent>& routed);
  void on(Turn& turn, const world::Reloaded& event);

 private:
  void replace(Turn& turn, const world::ReloadedSettings& settings);

  const Config& config_;
  ServerHalf& server_;
  ClientHalf& client_;
  Replies& replies_;
  // The values from the last reload. Unset before the first reload.
  std::optional<boost::json::value> shown_;
  std::optional<server::SchedulerWorkers> schedulers_;
  std::optional<core::telemetry::Config> telemetry_;
};

}  // namespace core::agent
