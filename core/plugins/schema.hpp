// A plugin's description of its own configuration, or of its tasks' (Nomad's hclspec).
//
// The agent checks a configuration against the schema, fills in the defaults, and sends the result as MessagePack. The
// plugin never sees what the operator wrote.
#pragma once

#include <cstddef>
#include <expected>
#include <memory>
#include <string>
#include <string_view>

#include <boost/json/value.hpp>

namespace core::plugins {

inline constexpr std::size_t max_schema_bytes = 256 * 1024;
inline constexpr std::size_t max_schema_nodes = 4096;
inline constexpr std::size_t max_schema_depth = 32;
/// Of an encoded configuration. Defaults in repeated blocks can make it much larger than its source.
inline constexpr std::size_t max_config_bytes = 2 * 1024 * 1024;

struct Spec;

/// Immutable; copies share their data.
class Schema {
 public:
  /// Accepts only an empty configuration.
  Schema() = default;
  /// Reads an encoded wire::plugin::HclSpec. Empty bytes give the default Schema. The error names the faulty entry.
  static std::expected<Schema, std::string> read(std::string_view spec);

  /// Returns the MessagePack for `config`, which is an object or null. A block is an object or a list of objects.
  /// Strings are taken as they are, so interpolate a task's configuration first. The error names the key.
  std::expected<std::string, std::string> encode(const boost::json::value& config) const;

 private:
  std::shared_ptr<const Spec> root_;
};

}  // namespace core::plugins
