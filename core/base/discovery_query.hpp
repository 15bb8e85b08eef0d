// Parses the auto-join entries of `retry_join`, such as `exec=/usr/bin/servers` or `provider=aws tag_key=role ...`.
#pragma once

#include <expected>
#include <map>
#include <string>
#include <string_view>

namespace core::base {

/// The supported providers (see core/agent/discovery/clouds).
inline constexpr std::string_view discovery_providers[] = {"aws", "azure", "digitalocean", "exec", "gce", "srv"};

bool is_discovery_query(std::string_view text);

struct DiscoveryQuery {
  std::string provider;                                       // for "exec", the program is in the argument "command"
  std::map<std::string, std::string, std::less<>> arguments;  // all pairs except `provider`

  /// Parses key=value pairs. A value with spaces needs double quotes. Errors never include a value, which may be a
  /// secret.
  static std::expected<DiscoveryQuery, std::string> parse(std::string_view text);
  /// Returns the argument `key`, or `otherwise` if it is not set.
  std::string get(std::string_view key, std::string_view otherwise = "") const;
};

}  // namespace core::base
