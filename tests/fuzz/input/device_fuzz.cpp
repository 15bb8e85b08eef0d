// Fuzzes the readers of a device plugin's messages. Whatever they accept must be safe to register and to start a task
// with.
#include <cstddef>
#include <cstdint>
#include <set>
#include <string>
#include <string_view>

#include "core/base/check.hpp"
#include "core/base/utf8.hpp"
#include "core/client/devices/device_list.hpp"
#include "core/client/devices/device_stats.hpp"
#include "core/client/devices/reservation.hpp"

namespace {

void check_list(const core::client::DeviceList& list) {
  core::check(core::base::is_utf8(list.problem()), "a node event is valid text");
  core::client::NodeDeviceList node;
  std::set<std::string> ids;
  for (const core::model::NodeDeviceGroup& group : list.groups) {
    const core::model::NodeDeviceGroup copy = group;  // NOLINT(performance-unnecessary-copy-initialization)
    core::check(copy == group, "an unchanged group does not count as changed");
    for (const core::model::NodeDevice& device : group.instances)
      core::check(!device.id.empty() && ids.insert(device.id).second, "IDs are unique");
    node.add("first", group);
  }
  core::check(node.get().refusals == 0, "a node takes all that one plugin may have");
  for (const core::model::NodeDeviceGroup& group : list.groups) node.add("second", group);
  core::check(node.get().groups == list.groups, "a second plugin cannot offer the same devices again");
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const std::string_view message(reinterpret_cast<const char*>(data), size);
  if (const auto list = core::client::read_device_list(message)) check_list(*list);
  const auto stats = core::client::read_device_stats(message);
  core::check(stats || !stats.error().empty(), "an error has a reason");
  core::wire::plugin::DeviceReservation reservation;
  if (!core::client::add_reservation(reservation, message)) return 0;
  for (const auto& device : reservation.devices)
    core::check(device.host_path.starts_with('/') && device.task_path.starts_with('/') && !device.permissions.empty(),
                "a device node has absolute paths and permissions");
  return 0;
}
