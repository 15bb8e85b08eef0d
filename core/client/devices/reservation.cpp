#include "core/client/devices/reservation.hpp"

#include <cstddef>
#include <map>
#include <utility>
#include <vector>

#include <fmt/format.h>

#include "core/base/utf8.hpp"
#include "core/plugins/untrusted_text.hpp"

namespace core::client {
namespace {

constexpr std::size_t max_reservation_bytes = std::size_t{256} << 10;  // it is stored with each change of the task

std::string quoted_for_event(std::string_view text) {
  return fmt::format("{:?}", base::valid_utf8(plugins::shortened(text, 256)));
}

// Adds mounts or device nodes. A repeated one is dropped, because container engines refuse it. Plugins repeat what
// their devices share, such as a control device.
template <class Item>
std::expected<void, std::string> add_reserved_paths(std::vector<Item>& all, std::vector<Item> more) {
  std::map<std::string, std::string> sources;  // by path in the task
  for (const Item& item : all) sources.emplace(item.task_path, item.host_path);
  for (Item& item : more) {
    if (item.task_path.empty()) item.task_path = item.host_path;
    for (const std::string* path : {&item.host_path, &item.task_path})
      if (!path->starts_with('/') || path->contains('\0') || !base::is_utf8(*path))
        return std::unexpected(fmt::format("{} is not an absolute path", quoted_for_event(*path)));
    const auto [earlier, is_new] = sources.emplace(item.task_path, item.host_path);
    if (earlier->second != item.host_path)
      return std::unexpected(
          fmt::format("two different host paths are given for {}", quoted_for_event(item.task_path)));
    if (is_new) all.push_back(std::move(item));
  }
  return {};
}

}  // namespace

std::expected<void, std::string> add_reservation(wire::plugin::DeviceReservation& reservation,
                                                 std::string_view response) {
  if (response.size() > max_reservation_bytes)
    return std::unexpected(fmt::format("the response is larger than {} bytes", max_reservation_bytes));
  auto read = wire::plugin::read<wire::plugin::ReserveResponse>(response);
  if (!read) return std::unexpected(read.error());
  wire::plugin::DeviceReservation& more = read->reservation;
  for (const auto& [name, value] : more.env) {
    if (name.empty() || name.contains('=') || name.contains('\0') || value.contains('\0') || !base::is_utf8(name) ||
        !base::is_utf8(value))
      return std::unexpected(fmt::format("the environment variable {} is invalid", quoted_for_event(name)));
    reservation.env[name] = value;
  }
  for (wire::plugin::ReservedDeviceNode& device : more.devices) {
    std::string letters;  // each at most once, as cgroups and engines require
    for (const char letter : std::string_view("rwm"))
      if (device.permissions.empty() || device.permissions.contains(letter)) letters += letter;
    if (device.permissions.find_first_not_of("rwm") != std::string::npos)
      return std::unexpected(fmt::format("the permissions {} of device {} may contain only r, w and m",
                                         quoted_for_event(device.permissions), quoted_for_event(device.host_path)));
    device.permissions = std::move(letters);
  }
  if (auto added = add_reserved_paths(reservation.mounts, std::move(more.mounts)); !added) return added;
  return add_reserved_paths(reservation.devices, std::move(more.devices));
}

}  // namespace core::client
