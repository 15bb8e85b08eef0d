// Keys that Nomad takes and that have no effect here. An agent warns of each one that its files set, and starts.
//
// Such a key needs no field in AgentConfig. Whoever builds what it is for gives it one, and a row in settings.cpp.
#pragma once

#include <span>
#include <string_view>
#include <vector>

namespace agent::config {

struct IdleSettings {
  std::string_view why;
  /// Separated by spaces, as in settings.hpp. A block stands for all in it, and a '*' for any letters. After '=' stands
  /// a value that asks for what the agent does anyway, and is not warned of.
  std::string_view keys;
};
std::span<const IdleSettings> idle_settings();

struct IdleSetting {
  std::string_view why;  // empty: the key is not idle
  std::string_view true_value;
};
IdleSetting find_idle_setting(std::string_view key);

/// The idle keys directly in a block ("" or "server."), without the block's name. A '*' stands for any letters.
std::vector<std::string_view> idle_keys_in(std::string_view block);

}  // namespace agent::config
