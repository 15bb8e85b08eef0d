#include "core/client/devices/known_devices.hpp"

#include "core/wire/protobuf/protobuf.hpp"

namespace core::client {
namespace {

constexpr Duration devices_write_retry = 15s;

}  // namespace

StoredDevices KnownDevices::load(const StoredState& stored) {
  saved_ = wanted_ = stored.devices;
  if (saved_.empty()) return {};
  return wire::protobuf::decode<StoredDevices>(saved_).value_or(StoredDevices{});
}

void KnownDevices::set(StoredDevices devices) {
  if (!store_.keeps()) return;
  for (StoredPluginDevices& plugin : devices.plugins)
    for (model::NodeDeviceGroup& group : plugin.groups)
      for (model::NodeDevice& device : group.instances) {
        device.healthy = false;
        device.health_description.clear();
      }
  wanted_ = devices.plugins.empty() ? "" : wire::protobuf::encode(devices);
}

void KnownDevices::wake(Turn& turn) {
  if (deadline() > turn.now.instant) return;
  store_.write(turn, calls_, store_.put_devices(wanted_),
               [this, written = wanted_](Turn& next, const std::string& error) {
                 if (error.empty()) {
                   saved_ = written;
                   return;
                 }
                 next.log(world::LogLevel::warn, "failed to write the list of devices, retrying", {{"error", error}});
                 next_write_ = next.now.instant + devices_write_retry;
               });
}

}  // namespace core::client
