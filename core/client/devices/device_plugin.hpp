// One device plugin: its Fingerprint and Stats streams, and the devices that the node may offer for it.
//
// Invariants:
// - A device is offered as healthy only while the running process of the plugin has reported it so.
// - offered() changes at a limited rate, whatever the plugin does. Only an outage is never delayed.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "core/client/calls.hpp"
#include "core/client/devices/device_list.hpp"
#include "core/plugins/channel.hpp"

namespace core::client {

/// Asks a plugin what a task needs to use some devices. Answered by the notice DevicesReserved.
struct ReserveDevices {
  parts::Ticket token{};
  std::string plugin;
  std::vector<std::string> ids;
};

class DevicePlugin {
 public:
  DevicePlugin(std::string label, Duration stats_interval)
      : label_(std::move(label)), stats_interval_(stats_interval) {}
  DevicePlugin(const DevicePlugin&) = delete;
  DevicePlugin& operator=(const DevicePlugin&) = delete;

  /// Offers the groups that an earlier agent knew, as unhealthy, unless the plugin has already reported.
  void remember(std::vector<model::NodeDeviceGroup> groups);
  void ready(Turn& turn, world::PluginId id);
  void handle(Turn& turn, const world::PluginAnswered& event) { channel_.handle(turn, event); }
  /// Returns why the client killed this plugin's process, or "" if it did not.
  std::string handle(Turn& turn, const world::PluginEnded& event);
  /// Restarts a plugin that has reported only errors, because some load their library only once.
  void look_again(Turn& turn);
  void reserve(Turn& turn, const ReserveDevices& request);
  /// Returns true if offered(), problem() or is_up() has changed.
  bool wake(Turn& turn);
  Instant deadline() const;

  const std::vector<model::NodeDeviceGroup>& offered() const { return offered_; }
  /// Why entries of offered() were left out, or "". It changes only with offered().
  const std::string& problem() const { return told_problem_; }
  /// True if the plugin runs and offered() holds what it has reported.
  bool is_up() const { return state_ == State::reporting && !offers_outage_; }
  /// True if the plugin runs and its first report is still expected.
  bool is_starting() const { return state_ == State::starting || (state_ == State::reporting && offers_outage_); }
  /// Completes "the device plugin NAME ...". Requires that is_up() is false.
  std::string outage() const;
  /// The latest message of the Stats stream, or "".
  const std::string& stats() const { return stats_; }

 private:
  enum class State : std::uint8_t {
    down,
    starting,   // it has not sent a list yet
    reporting,  // `reported_` is from this process
  };

  void ask_for_devices(Turn& turn);
  void fingerprint_answered(Turn& turn, const plugins::Answer& answer);
  void read_pending(Turn& turn);
  void set_reported(Turn& turn, DeviceList list);
  void fail(Turn& turn, const std::string& why);
  void go_down(Turn& turn);
  void ask_for_stats(Turn& turn);
  void stats_answered(Turn& turn, const plugins::Answer& answer);
  std::vector<model::NodeDeviceGroup> to_offer() const;
  void schedule_offer(Instant now);
  bool offer(Turn& turn);

  std::string label_;
  Duration stats_interval_;
  plugins::Channel<Turn> channel_;
  State state_ = State::down;
  world::PluginCallId fingerprint_call_;
  Instant give_up_at_ = Instant::never();          // on a first list
  Instant ask_for_devices_at_ = Instant::never();  // after an error instead of a first list
  Duration fingerprint_backoff_{};

  std::optional<std::string> pending_;  // the newest list, not yet read; earlier ones are dropped
  Instant next_read_;
  std::vector<model::NodeDeviceGroup> reported_;
  std::string problem_;      // why devices were left out
  std::string kill_reason_;  // until the process has ended

  std::vector<model::NodeDeviceGroup> offered_;
  bool offers_outage_ = true;  // `offered_` was made while the plugin was not reporting
  std::string told_problem_;
  Instant offer_at_ = Instant::never();
  Instant paced_until_;  // moves ahead with each change, like a token bucket

  std::string stats_;
  bool has_stats_call_ = false;  // for this process
  bool has_checked_stats_ = false;
  Instant ask_for_stats_at_ = Instant::never();
  Duration stats_backoff_{};
};

}  // namespace core::client
