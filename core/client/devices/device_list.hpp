// Turns what plugins report into groups that the node may offer. An invalid part is left out, and the rest is kept.
#pragma once

#include <cstddef>
#include <expected>
#include <set>
#include <string>
#include <string_view>
#include <tuple>
#include <vector>

#include "core/model/device.hpp"
#include "core/model/resources.hpp"

namespace core::client {

struct DeviceList {
  std::vector<model::NodeDeviceGroup> groups{};  // sorted, as are their devices
  std::string first_refusal{};
  std::size_t refusals = 0;

  void refuse(std::string why);
  /// Describes what was left out, or returns "".
  std::string problem() const;
};

/// Reads one message of a Fingerprint stream. Fails only if the message cannot be decoded.
std::expected<DeviceList, std::string> read_device_list(std::string_view message);

/// Joins the lists of all plugins. A group that conflicts with an earlier one is left out.
class NodeDeviceList {
 public:
  void add(const std::string& plugin, const model::NodeDeviceGroup& group);
  const DeviceList& get() const { return list_; }
  /// The plugin of each group of get().
  const std::vector<std::string>& plugins() const { return plugins_; }
  /// Returns the plugin that offers the device, or null.
  const std::string* plugin_of(const model::AllocatedDevice& group, const std::string& id) const;

 private:
  DeviceList list_;
  std::vector<std::string> plugins_;
  std::set<std::tuple<std::string, std::string, std::string>> identities_;
  std::size_t items_ = 0;
  std::size_t bytes_ = 0;
};

}  // namespace core::client
