#include "core/client/devices/device_plugin.hpp"

#include <algorithm>
#include <string_view>
#include <utility>

#include <fmt/format.h>

#include "core/base/backoff.hpp"
#include "core/client/devices/device_stats.hpp"
#include "core/wire/plugin/device.hpp"

namespace core::client {
namespace {

constexpr Duration device_read_gap = 250ms;  // between two lists that are decoded
// Each change of the node is a Raft write and causes evaluations. A plugin gets a burst, and then one for each gap.
constexpr Duration device_change_gap = 10s;
constexpr int device_change_burst = 6;
// NVIDIA's plugin and Nomad's example send no list at all if they find no devices.
constexpr Duration first_device_list_timeout = 5min;
constexpr Duration device_reserve_timeout = 1min;
constexpr base::Backoff device_list_backoff{1s, 1min};
constexpr base::Backoff device_stats_backoff{5s, 5min};
constexpr std::string_view device_plugin_disabled = "device is not enabled";  // the error of Nomad's plugin library

std::string device_method(std::string_view name) { return fmt::format("{}{}", wire::plugin::device_service, name); }

}  // namespace

void DevicePlugin::remember(std::vector<model::NodeDeviceGroup> groups) {
  if (state_ == State::reporting || !reported_.empty()) return;
  reported_ = std::move(groups);
  offered_ = to_offer();
}

void DevicePlugin::ready(Turn& turn, world::PluginId id) {
  channel_.open(id);
  state_ = State::starting;
  has_stats_call_ = false;
  stats_backoff_ = {};
  give_up_at_ = turn.now.instant + first_device_list_timeout;
  fingerprint_backoff_ = {};
  ask_for_devices(turn);
}

void DevicePlugin::look_again(Turn& turn) {
  if (ask_for_devices_at_ != Instant::never()) fail(turn, "restarted to look for devices again");
}

void DevicePlugin::ask_for_devices(Turn& turn) {
  ask_for_devices_at_ = Instant::never();
  fingerprint_call_ =
      channel_.stream(turn.out, device_method("Fingerprint"), "",
                      [this](Turn& next, const plugins::Answer& answer) { fingerprint_answered(next, answer); });
}

std::string DevicePlugin::handle(Turn& turn, const world::PluginEnded& event) {
  if (!channel_.handle(turn, event)) return "";
  go_down(turn);
  return std::exchange(kill_reason_, {});
}

std::string DevicePlugin::outage() const {
  return is_starting() ? "has not reported its devices yet" : "is not running";
}

// ---- the list of devices

void DevicePlugin::fingerprint_answered(Turn& turn, const plugins::Answer& answer) {
  if (answer.plugin_ended) return;
  if (!answer.done) {
    pending_ = answer.message;
    return;
  }
  if (answer.status != 0 && answer.error != device_plugin_disabled) {
    if (pending_ || !reported_.empty()) return fail(turn, "fingerprinting failed: " + answer.error);
    // It may never work here, as NVIDIA's on a host without the driver. It is asked again, which costs no message.
    set_reported(turn, {});
    problem_ = "fingerprinting failed: " + answer.error;
    schedule_offer(turn.now.instant);
    fingerprint_backoff_ = device_list_backoff.next(fingerprint_backoff_);
    ask_for_devices_at_ = turn.now.instant + fingerprint_backoff_;
    return;
  }
  // As in Nomad, a plugin that ends the stream has no devices.
  turn.log(world::LogLevel::info,
           answer.status == 0 ? "device plugin has ended fingerprinting" : "device plugin is disabled",
           {{"plugin", label_}}, "client.device_mgr");
  pending_.reset();
  set_reported(turn, {});
}

void DevicePlugin::read_pending(Turn& turn) {
  next_read_ = turn.now.instant + device_read_gap;
  auto list = read_device_list(*std::exchange(pending_, std::nullopt));
  if (!list) return fail(turn, "fingerprinting failed: " + list.error());
  set_reported(turn, std::move(*list));
}

void DevicePlugin::set_reported(Turn& turn, DeviceList list) {
  state_ = State::reporting;
  give_up_at_ = Instant::never();
  problem_ = list.refusals == 0 ? "" : "invalid entries were ignored: " + list.problem();
  reported_ = std::move(list.groups);
  // Some plugins measure only the devices that they have reported.
  if (!reported_.empty() && !std::exchange(has_stats_call_, true)) ask_for_stats(turn);
  schedule_offer(turn.now.instant);
}

// Opening the stream again is not enough: plugins remember what their process has reported, and would stay silent.
void DevicePlugin::fail(Turn& turn, const std::string& why) {
  kill_reason_ = why;
  channel_.cancel(turn.out, fingerprint_call_);
  channel_.restart(turn.out, label_, why);
  go_down(turn);
}

void DevicePlugin::go_down(Turn& turn) {
  state_ = State::down;
  pending_.reset();
  stats_.clear();
  give_up_at_ = ask_for_devices_at_ = ask_for_stats_at_ = Instant::never();
  schedule_offer(turn.now.instant);
}

// ---- what the node offers

std::vector<model::NodeDeviceGroup> DevicePlugin::to_offer() const {
  if (state_ == State::reporting) return reported_;
  std::vector<model::NodeDeviceGroup> groups = reported_;
  for (model::NodeDeviceGroup& group : groups)
    for (model::NodeDevice& device : group.instances) {
      device.healthy = false;
      device.health_description = "The device plugin is not running";
    }
  return groups;
}

void DevicePlugin::schedule_offer(Instant now) {
  const bool is_outage = state_ != State::reporting;
  const bool is_same = problem_ == told_problem_ && to_offer() == offered_;
  const bool is_urgent = is_same || (is_outage && !offers_outage_);
  const bool has_burst_left = paced_until_ <= now + (device_change_burst - 1) * device_change_gap;
  offer_at_ = is_urgent || has_burst_left ? now : paced_until_ + (1 - device_change_burst) * device_change_gap;
}

bool DevicePlugin::offer(Turn& turn) {
  offer_at_ = Instant::never();
  std::vector<model::NodeDeviceGroup> groups = to_offer();
  const bool was_outage = std::exchange(offers_outage_, state_ != State::reporting);
  // An outage is not paced and not charged, but it can follow only a change that was.
  const bool begins_outage = offers_outage_ && !was_outage;
  if (groups == offered_ && problem_ == told_problem_) return was_outage != offers_outage_;
  if (!begins_outage) paced_until_ = std::max(paced_until_, turn.now.instant) + device_change_gap;
  offered_ = std::move(groups);
  told_problem_ = problem_;
  return true;
}

// ---- statistics

void DevicePlugin::ask_for_stats(Turn& turn) {
  ask_for_stats_at_ = Instant::never();
  has_checked_stats_ = false;
  channel_.stream(turn.out, device_method("Stats"),
                  wire::protobuf::encode(wire::plugin::DeviceStatsRequest{wire::plugin::time_of(stats_interval_)}),
                  [this](Turn& next, const plugins::Answer& answer) { stats_answered(next, answer); });
}

void DevicePlugin::stats_answered(Turn& turn, const plugins::Answer& answer) {
  const auto warn = [&](const std::string& error) {
    turn.log(world::LogLevel::warn, "failed to collect device statistics", {{"plugin", label_}, {"error", error}},
             "client.device_mgr");
  };
  if (answer.plugin_ended || state_ != State::reporting) return;
  if (!answer.done) {
    // A message is decoded only when somebody asks for it. The first is checked here, so that the log shows a fault.
    stats_ = answer.message;
    if (std::exchange(has_checked_stats_, true))
      stats_backoff_ = {};
    else if (const auto read = read_device_stats(stats_); !read)
      warn(read.error());
    return;
  }
  stats_.clear();
  if (answer.status == 0 || answer.status == plugins::status::unimplemented) return;
  warn(answer.error);
  stats_backoff_ = device_stats_backoff.next(stats_backoff_);
  ask_for_stats_at_ = turn.now.instant + stats_backoff_;
}

// ---- tasks and timers

void DevicePlugin::reserve(Turn& turn, const ReserveDevices& request) {
  channel_.call(turn.now.instant, turn.out, device_method("Reserve"),
                wire::protobuf::encode(wire::plugin::ReserveRequest{request.ids}), device_reserve_timeout,
                [token = request.token](Turn& next, const plugins::Answer& answer) {
                  const bool may_retry = answer.status == plugins::status::unavailable ||
                                         answer.status == plugins::status::deadline_exceeded;
                  next.tell(DevicesReserved{token, answer.message, answer.error, may_retry});
                });
}

bool DevicePlugin::wake(Turn& turn) {
  const Instant now = turn.now.instant;
  if (channel_.deadline() <= now) channel_.wake(turn, now, turn.out);
  if (pending_ && next_read_ <= now) read_pending(turn);
  if (give_up_at_ <= now) set_reported(turn, {});
  if (ask_for_devices_at_ <= now) ask_for_devices(turn);
  if (ask_for_stats_at_ <= now) ask_for_stats(turn);
  return offer_at_ <= now && offer(turn);
}

Instant DevicePlugin::deadline() const {
  return std::min({channel_.deadline(), pending_ ? next_read_ : Instant::never(), give_up_at_, ask_for_devices_at_,
                   ask_for_stats_at_, offer_at_});
}

}  // namespace core::client
