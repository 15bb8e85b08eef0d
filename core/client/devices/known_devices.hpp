// Stores which devices each plugin has reported, so that a restarted agent can list them before the plugin answers.
// Health is not stored.
#pragma once

#include <string>
#include <vector>

#include <boost/describe/class.hpp>

#include "core/client/calls.hpp"
#include "core/client/store.hpp"
#include "core/model/device.hpp"

namespace core::client {

struct StoredPluginDevices {
  std::string plugin;
  std::vector<model::NodeDeviceGroup> groups;
};
BOOST_DESCRIBE_STRUCT(StoredPluginDevices, (), (plugin, groups))

/// File "devices".
struct StoredDevices {
  std::vector<StoredPluginDevices> plugins;
};
BOOST_DESCRIBE_STRUCT(StoredDevices, (), (plugins))

class KnownDevices {
 public:
  KnownDevices(Calls& calls, const Store& store) : store_(store), calls_(calls) {}

  /// Returns what the file holds; nothing if it is unreadable. Call once, before set().
  StoredDevices load(const StoredState& stored);
  /// Has wake() write the file if it differs.
  void set(StoredDevices devices);
  void wake(Turn& turn);
  Instant deadline() const { return wanted_ == saved_ || calls_.has_open() ? Instant::never() : next_write_; }

 private:
  const Store& store_;
  Calls::Owner calls_;
  std::string saved_;
  std::string wanted_;
  Instant next_write_;
};

}  // namespace core::client
