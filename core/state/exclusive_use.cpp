#include "core/state/exclusive_use.hpp"

#include <algorithm>
#include <functional>
#include <map>
#include <string>
#include <tuple>
#include <vector>
#include "core/model/host_ports.hpp"

namespace core::state {
namespace {

std::uint32_t port_entry(std::int32_t number, bool shares) {
  return static_cast<std::uint32_t>(number) << 1U | (shares ? 1U : 0U);
}

/// Returns by how much the size has changed.
template <class T>
int change_sorted(std::vector<T>& sorted, const T& item, bool adds) {
  const auto at = std::ranges::lower_bound(sorted, item);
  if (adds) {
    sorted.insert(at, item);
    return 1;
  }
  if (at == sorted.end() || *at != item) return 0;
  sorted.erase(at);
  return -1;
}

}  // namespace

struct ExclusiveUse::Lists {
  std::map<std::string, std::vector<std::uint32_t>> ports;  // port_entry() by address; no list is empty
  std::vector<std::uint16_t> cores;
  std::vector<std::tuple<std::string, std::string, std::string>> devices;  // ID, vendor and type
  bool operator==(const Lists&) const = default;
};

bool holds_something_exclusive(const model::AllocatedResources& resources) {
  if (std::ranges::any_of(resources.shared.ports, [](const model::AllocatedPort& port) { return port.value > 0; }))
    return true;
  return !model::host_ports_of(resources).empty() || std::ranges::any_of(resources.tasks, [](const auto& task) {
    return !task.second.cpu.reserved_cores.empty() || !task.second.devices.empty();
  });
}

const ExclusiveUse::Lists& ExclusiveUse::lists() const {
  static const Lists& none = *new Lists;  // never freed, because other threads may read it while the process exits
  return lists_.has_value() ? *static_cast<const Lists*>(lists_.read()) : none;
}

void ExclusiveUse::change(const model::AllocatedResources& resources, bool adds) {
  if (!holds_something_exclusive(resources)) return;
  Lists& own = *static_cast<Lists*>(lists_.write(model::detail::OperationsOf<Lists>::plain));
  for (const model::HostPort& port : model::host_ports_of(resources)) {
    std::vector<std::uint32_t>& entries = own.ports[port.address];
    port_count_ += change_sorted(entries, port_entry(port.number, port.shares), adds);
    if (entries.empty()) own.ports.erase(port.address);
  }
  for (const auto& [name, task] : resources.tasks) {
    for (const std::uint16_t core : task.cpu.reserved_cores) change_sorted(own.cores, core, adds);
    for (const model::AllocatedDevice& held : task.devices)
      for (const std::string& id : held.device_ids) change_sorted(own.devices, {id, held.vendor, held.type}, adds);
  }
  lists_.share();
}

bool ExclusiveUse::blocks_port(std::string_view address, std::int32_t number, bool shares) const {
  return number > 0 && std::ranges::any_of(lists().ports, [&](const auto& held) {
           if (!address.empty() && !held.first.empty() && held.first != address) return false;
           // A holder that does not share sorts first.
           const auto at = std::ranges::lower_bound(held.second, port_entry(number, false));
           return at != held.second.end() && *at <= port_entry(number, !shares);
         });
}

bool ExclusiveUse::has_core(std::uint16_t core) const { return std::ranges::binary_search(lists().cores, core); }

bool ExclusiveUse::has_device(std::string_view id, std::string_view vendor, std::string_view type) const {
  return std::binary_search(lists().devices.begin(), lists().devices.end(), std::tie(id, vendor, type), std::less<>());
}

bool ExclusiveUse::operator==(const ExclusiveUse& other) const {
  return lists_.is_shared_with(other.lists_) || lists() == other.lists();
}

}  // namespace core::state
