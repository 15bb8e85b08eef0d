// Entries of `retry_join` that say whom to ask for the servers: `exec=/usr/bin/servers`, `provider=aws tag_key=role
// ...`.
#pragma once

#include <expected>
#include <map>
#include <string>
#include <string_view>

namespace core::base {

/// Those that core/agent/discovery/clouds can ask.
inline constexpr std::string_view discovery_providers[] = {"aws", "azure", "digitalocean", "exec", "gce", "srv"};

bool is_discovery_query(std::string_view text);

struct DiscoveryQuery {
  std::string provider;                                       // "exec" for a program, which is the argument "command"
  std::map<std::string, std::string, std::less<>> arguments;  // without `provider`

  /// Pairs of key=value; a value with spaces stands in double quotes. Errors never show a value: it may be a secret.
  static std::expected<DiscoveryQuery, std::string> parse(std::string_view text);
  /// An argument, or `otherwise` where it is not given.
  std::string get(std::string_view key, std::string_view otherwise = "") const;
};

}  // namespace core::base
