// Descriptions of the settings. tests/docs generates the manual's tables from them.
//
// A test checks that every configuration key of AgentConfig is listed in settings.cpp or idle_settings.cpp.
#pragma once

#include <span>
#include <string_view>

namespace agent::config {

/// A supported setting. Keys are dotted paths, such as "server.heartbeat_grace". Block labels are omitted, as in
/// "client.host_volume.path".
struct Setting {
  std::string_view key;
  std::string_view words;
};
std::span<const Setting> settings();

}  // namespace agent::config
