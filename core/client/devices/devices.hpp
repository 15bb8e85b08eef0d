// The client's device plugins. Puts their devices into the node, and passes tasks' reservations to them.
//
// core/plugins starts and restarts the processes. This part hears PluginReady for each process, and emits
// DevicesDetected when a plugin's devices have changed.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "core/client/calls.hpp"
#include "core/client/devices/device_list.hpp"
#include "core/client/devices/device_plugin.hpp"
#include "core/client/devices/known_devices.hpp"
#include "core/client/node/local_node.hpp"
#include "core/model/device_stats.hpp"

namespace core::client {

class Devices {
 public:
  Devices(const Config& config, Calls& calls, const Store& store, LocalNode& node);

  using Hooks = parts::Hooks<parts::Timer, HostKnown, ClientStarted, PluginReady, world::PluginAnswered,
                             world::PluginEnded, LookAtHostAgain>;
  void on(Turn& turn, const LookAtHostAgain&) {
    for (auto& [label, plugin] : plugins_) plugin.look_again(turn);
  }
  void on(Turn&, const HostKnown& known) { boot_id_ = known.host->boot_id; }
  void on(Turn& turn, const ClientStarted& started);
  void on(Turn& turn, const PluginReady& ready);
  void on(Turn& turn, const world::PluginAnswered& event);
  void on(Turn& turn, const world::PluginEnded& event);
  void wake(Turn& turn);
  Instant deadline() const;

  /// Which plugins to ask for a task's devices, or why that is not possible now.
  struct Route {
    std::vector<ReserveDevices> requests{};  // one for each plugin
    std::string problem{};
    bool may_pass = false;  // a plugin is down or starting
  };
  Route route(const std::vector<model::AllocatedDevice>& wanted) const;
  /// `request` must come from route(), in the same turn.
  void reserve(Turn& turn, const ReserveDevices& request) { plugins_.at(request.plugin).reserve(turn, request); }

  /// True if a running plugin has not reported yet.
  bool is_any_starting() const;
  /// True if such a plugin had devices before.
  bool awaits_known_devices() const;
  /// The latest statistics of the node's devices.
  std::vector<model::DeviceGroupStats> stats() const;
  const std::string& boot_id() const { return boot_id_; }

 private:
  void publish(Turn& turn);
  void report(Turn& turn, const std::string& plugin, const std::string& problem);

  LocalNode& node_;
  KnownDevices known_;
  // By label. A configured plugin is here until it turns out to be a task driver.
  std::map<std::string, DevicePlugin> plugins_;
  NodeDeviceList offered_;
  std::map<std::string, std::string> reported_problems_;  // by label; "" for conflicts between plugins
  std::string boot_id_;
  bool has_started_ = false;
};

}  // namespace core::client
