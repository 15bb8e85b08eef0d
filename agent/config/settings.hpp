// What each setting does, in a sentence for operators: the manual's tables are made of it (tests/docs).
//
// Every described key of AgentConfig is here or in idle_settings.hpp; a test holds them to it.
#pragma once

#include <span>
#include <string_view>

namespace agent::config {

/// A setting that something acts upon. Keys are as files nest them: "server.heartbeat_grace"; of named blocks without
/// the name: "client.host_volume.path".
struct Setting {
  std::string_view key;
  std::string_view words;
};
std::span<const Setting> settings();

}  // namespace agent::config
