// Nomad settings that have no effect in this agent. The agent logs a warning for each one and starts normally.
//
// These keys need no field in AgentConfig. To implement one, add a field to AgentConfig and a row to settings.cpp.
#pragma once

#include <span>
#include <string_view>
#include <vector>

namespace agent::config {

struct IdleSettings {
  std::string_view why;
  /// Space-separated keys, written as in settings.hpp. A block name covers all keys in the block, and '*' is a
  /// wildcard. In KEY=VALUE, the value describes what the agent always does, so setting the key to that value causes no
  /// warning.
  std::string_view keys;
};
std::span<const IdleSettings> idle_settings();

struct IdleSetting {
  std::string_view why;  // why the key has no effect; empty if the key is not an ignored setting
  std::string_view true_value;
};
IdleSetting find_idle_setting(std::string_view key);

/// Returns the ignored keys that are direct children of `block`, which is a prefix such as "" or "server.". The
/// returned keys omit that prefix and may contain the wildcard '*'.
std::vector<std::string_view> idle_keys_in(std::string_view block);

}  // namespace agent::config
