// The messages of the service that every plugin has, and those that drivers and devices share
// (proto/wire/plugin_base.proto). Enums are plain numbers, so that values from newer plugins are accepted.
#pragma once

#include <cstdint>
#include <expected>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/wire/protobuf/protobuf.hpp"

namespace core::wire::plugin {

/// A method's full name is this prefix followed by "PluginInfo", "ConfigSchema" or "SetConfig".
inline constexpr std::string_view base_service = "/hashicorp.nomad.plugins.base.proto.BasePlugin/";
/// The only version of the driver and device APIs.
inline constexpr std::string_view api_version = "v0.1.0";
inline constexpr std::int32_t driver_type = 2;
inline constexpr std::int32_t device_type = 3;

struct PluginInfoResponse {
  std::int32_t type = 0;
  std::vector<std::string> plugin_api_versions{};
  std::string plugin_version{};
  std::string name{};
};
BOOST_DESCRIBE_STRUCT(PluginInfoResponse, (), (type, plugin_api_versions, plugin_version, name))

/// The response of ConfigSchema and of a driver's TaskConfigSchema.
struct SchemaResponse {
  std::string spec;  // an encoded HclSpec; empty if the plugin takes no configuration
};
BOOST_DESCRIBE_STRUCT(SchemaResponse, (), (spec))

struct TopologyDistances {
  std::uint32_t dimension = 0;
  std::vector<std::uint32_t> values{};
};
BOOST_DESCRIBE_STRUCT(TopologyDistances, (), (dimension, values))

struct TopologyCore {
  std::uint32_t core_id = 0;
  bool disable = false;
  std::uint64_t base_speed = 0;  // MHz
};
BOOST_DESCRIBE_STRUCT(TopologyCore, (), (core_id, disable, base_speed))

struct ClientTopology {
  std::vector<std::uint32_t> node_ids{};
  TopologyDistances distances{};
  std::vector<TopologyCore> cores{};
  std::uint64_t override_total_compute = 0;
  std::uint64_t override_withheld_compute = 0;
};
BOOST_DESCRIBE_STRUCT(ClientTopology, (),
                      (node_ids, distances, cores, override_total_compute, override_withheld_compute))

struct NomadDriverConfig {
  std::uint32_t client_max_port = 0;
  std::uint32_t client_min_port = 0;
  ClientTopology topology{};
};
BOOST_DESCRIBE_STRUCT(NomadDriverConfig, (), (client_max_port, client_min_port, topology))

struct NomadConfig {
  NomadDriverConfig driver{};
};
BOOST_DESCRIBE_STRUCT(NomadConfig, (), (driver))

struct SetConfigRequest {
  std::string msgpack_config{};
  NomadConfig nomad_config{};
  std::string plugin_api_version{};
};
BOOST_DESCRIBE_STRUCT(SetConfigRequest, (), (msgpack_config, nomad_config, plugin_api_version))

/// An attribute of a driver or of a group of devices. One of the four values is set.
struct PluginAttribute {
  std::optional<double> float_value{};
  std::optional<std::int64_t> int_value{};
  std::optional<std::string> string_value{};
  std::optional<bool> bool_value{};
  std::string unit{};
};
BOOST_DESCRIBE_STRUCT(PluginAttribute, (), (float_value, int_value, string_value, bool_value, unit))

/// google.protobuf.Duration and google.protobuf.Timestamp, which have the same fields.
struct PluginTime {
  std::int64_t seconds = 0;
  std::int32_t nanos = 0;
};
BOOST_DESCRIBE_STRUCT(PluginTime, (), (seconds, nanos))

PluginTime time_of(Duration duration);
/// Saturates if the time is out of range.
Duration duration_of(const PluginTime& time);

/// Returns the value followed by the unit, as a node attribute: "16384MiB".
std::string text_of(const PluginAttribute& attribute);

/// What decoding one message from a plugin may cost.
inline constexpr protobuf::Limits message_limits{.bytes = 16 << 20, .memory = 16 << 20, .elements = 1 << 16};

/// Decodes a message from a plugin. Use protobuf::encode() for the other direction, and "" for an empty request.
template <class Message>
std::expected<Message, std::string> read(std::string_view bytes) {
  auto message = protobuf::decode<Message>(bytes, message_limits);
  if (!message) return std::unexpected("invalid response from the plugin: " + message.error().text());
  return std::move(*message);
}

}  // namespace core::wire::plugin
