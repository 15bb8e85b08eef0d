#include "core/client/task/steps/reserve_devices.hpp"

#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <fmt/format.h>

#include "core/client/devices/devices.hpp"
#include "core/client/devices/reservation.hpp"
#include "core/client/task/task_event.hpp"
#include "core/describe/hash.hpp"
#include "core/describe/json.hpp"
#include "core/describe/text.hpp"

namespace core::client {
namespace {

constexpr Duration device_plugin_wait = 5min;  // after a reboot, a kernel driver can take minutes to load
constexpr Duration device_retry_gap = 500ms;
constexpr int max_unanswered_reserves = 3;  // the request itself may be what crashes the plugin

const std::vector<model::AllocatedDevice>& devices_of_task(const TaskPlace& place) {
  static const std::vector<model::AllocatedDevice> none;
  const auto& tasks = place.alloc.allocated_resources.tasks;
  const auto found = tasks.find(place.task.name);
  return found == tasks.end() ? none : found->second.devices;
}

// Identifies the boot and the devices that a stored reservation is for.
std::string reservation_key(const StepTurn& turn) {
  describe::Hasher hasher;
  hasher.add(turn.devices.boot_id());
  for (const model::AllocatedDevice& group : devices_of_task(turn.place))
    for (const std::string& id : group.device_ids) hasher.add(id);
  return fmt::format("{:x}=", hasher.value());
}

class DevicesStep final : public Step {
 public:
  explicit DevicesStep(const StoredStep& stored) : stored_(stored.empty() ? "" : *stored.begin()) {}

  void begin(StepTurn& turn) override {
    stop(turn);
    if (const auto kept = kept_reservation(turn)) return finish(turn, *kept);
    if (turn.task_runs) return finish(turn, {});  // a task that was adopted from Nomad
    progress_ = {.give_up_at = turn.now.instant + device_plugin_wait};
    ask_next(turn);
  }

  void wake(StepTurn& turn) override { ask_next(turn); }
  Instant deadline() const override { return retry_at_; }

  void stop(StepTurn&) override {
    calls_.cancel_all();
    retry_at_ = Instant::never();
  }

  StoredStep stored() const override { return stored_.empty() ? StoredStep{} : StoredStep{stored_}; }

 private:
  struct Progress {
    Instant give_up_at;
    wire::plugin::DeviceReservation reservation{};
    std::set<std::string> answered{};  // plugins
    int unanswered = 0;
    bool has_told = false;
  };

  std::optional<wire::plugin::DeviceReservation> kept_reservation(const StepTurn& turn) const {
    const std::string key = reservation_key(turn);
    const auto bytes = stored_.starts_with(key) ? describe::from_base64(stored_.substr(key.size())) : std::nullopt;
    if (!bytes) return std::nullopt;
    auto kept = wire::protobuf::decode<wire::plugin::DeviceReservation>(*bytes);
    return kept ? std::optional(std::move(*kept)) : std::nullopt;
  }

  void ask_next(StepTurn& turn) {
    retry_at_ = Instant::never();
    Devices::Route route = turn.devices.route(devices_of_task(turn.place));
    if (route.may_pass) return retry(turn, route.problem);
    // The restart policy applies, because the device may come back.
    if (!route.problem.empty()) return fail(turn, route.problem, true);
    for (ReserveDevices& request : route.requests) {
      if (progress_.answered.contains(request.plugin)) continue;
      calls_.open<DevicesReserved>(turn, request,
                                   fmt::format("the device plugin {} to reserve devices", request.plugin),
                                   [this, plugin = request.plugin](StepTurn& next, const DevicesReserved& answer) {
                                     answered(next, plugin, answer);
                                   });
      return turn.devices.reserve(turn.client, request);
    }
    stored_ = reservation_key(turn) + describe::to_base64(wire::protobuf::encode(progress_.reservation));
    finish(turn, std::exchange(progress_.reservation, {}));
  }

  void answered(StepTurn& turn, const std::string& plugin, const DevicesReserved& answer) {
    const auto of_plugin = [&](const std::string& error) { return fmt::format("device plugin {}: {}", plugin, error); };
    if (answer.may_retry && ++progress_.unanswered < max_unanswered_reserves)
      return retry(turn, of_plugin(answer.error));
    if (!answer.error.empty()) return fail(turn, of_plugin(answer.error), false);
    if (const auto added = add_reservation(progress_.reservation, answer.response); !added)
      return fail(turn, of_plugin(added.error()), false);
    progress_.answered.insert(plugin);
    ask_next(turn);
  }

  void retry(StepTurn& turn, const std::string& why) {
    if (progress_.give_up_at <= turn.now.instant)
      return fail(turn, fmt::format("{}; gave up after {}", why, describe::duration_text(device_plugin_wait)), false);
    if (!std::exchange(progress_.has_told, true))
      turn.news.emplace_back(StepNoted{task_event::of_source("Devices", "Waiting to reserve devices: " + why)});
    retry_at_ = turn.now.instant + device_retry_gap;
  }

  static void fail(StepTurn& turn, const std::string& why, bool is_recoverable) {
    turn.news.emplace_back(
        StepFailed{task_event::setup_failure("failed to reserve devices: " + why, false), is_recoverable});
  }

  // The job's `env` block can read the variables. As in Nomad, it cannot replace them.
  static void finish(StepTurn& turn, const wire::plugin::DeviceReservation& reservation) {
    Prepared& prepared = turn.prepared;
    prepared.env.provide(turn.place, reservation.env);
    for (const auto& [name, value] : reservation.env) prepared.env.set(name, value);
    prepared.device_env = reservation.env;
    for (const wire::plugin::ReservedMount& mount : reservation.mounts)
      prepared.mounts.push_back({.source = mount.host_path,
                                 .target = mount.task_path,
                                 .read_only = mount.read_only,
                                 .propagation = "private"});
    for (const wire::plugin::ReservedDeviceNode& device : reservation.devices)
      prepared.devices.push_back({device.host_path, device.task_path, device.permissions});
    turn.news.emplace_back(StepDone{});
  }

  std::string stored_;  // reservation_key(), then the encoded reservation in Base64
  Progress progress_;
  StepCalls calls_;
  Instant retry_at_ = Instant::never();
};

}  // namespace

std::unique_ptr<Step> make_devices_step(const StoredStep& stored) { return std::make_unique<DevicesStep>(stored); }

}  // namespace core::client
