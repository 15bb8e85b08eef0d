// The messages of device plugins (proto/wire/plugin_device.proto). The request of Fingerprint is empty.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/wire/plugin/base.hpp"

namespace core::wire::plugin {

/// A method's full name is this prefix followed by "Fingerprint", "Reserve" or "Stats".
inline constexpr std::string_view device_service = "/hashicorp.nomad.plugins.device.DevicePlugin/";

struct DetectedLocality {
  std::string pci_bus_id;
};
BOOST_DESCRIBE_STRUCT(DetectedLocality, (), (pci_bus_id))

struct DetectedDevice {
  std::string id;
  bool healthy = false;
  std::string health_description{};
  std::optional<DetectedLocality> locality{};
};
BOOST_DESCRIBE_STRUCT(DetectedDevice, (), (id, healthy, health_description, locality))

struct DetectedGroup {
  std::string vendor;
  std::string type;
  std::string name;
  std::vector<DetectedDevice> devices{};
  std::map<std::string, PluginAttribute> attributes{};
};
BOOST_DESCRIBE_STRUCT(DetectedGroup, (), (vendor, type, name, devices, attributes))

/// One message of the Fingerprint stream. It lists all of the plugin's devices.
struct DeviceFingerprint {
  std::vector<DetectedGroup> groups;
};
BOOST_DESCRIBE_STRUCT(DeviceFingerprint, (), (groups))

struct ReserveRequest {
  std::vector<std::string> device_ids;
};
BOOST_DESCRIBE_STRUCT(ReserveRequest, (), (device_ids))

struct ReservedMount {
  std::string task_path;
  std::string host_path;
  bool read_only = false;
};
BOOST_DESCRIBE_STRUCT(ReservedMount, (), (task_path, host_path, read_only))

struct ReservedDeviceNode {
  std::string task_path;
  std::string host_path;
  std::string permissions{};  // some of "rwm"
};
BOOST_DESCRIBE_STRUCT(ReservedDeviceNode, (), (task_path, host_path, permissions))

struct DeviceReservation {
  std::map<std::string, std::string> env{};
  std::vector<ReservedMount> mounts{};
  std::vector<ReservedDeviceNode> devices{};
};
BOOST_DESCRIBE_STRUCT(DeviceReservation, (), (env, mounts, devices))

struct ReserveResponse {
  DeviceReservation reservation;
};
BOOST_DESCRIBE_STRUCT(ReserveResponse, (), (reservation))

struct DeviceStatsRequest {
  PluginTime collection_interval;
};
BOOST_DESCRIBE_STRUCT(DeviceStatsRequest, (), (collection_interval))

/// These four are google.protobuf's wrappers.
struct StatFloat {
  double value = 0;
};
BOOST_DESCRIBE_STRUCT(StatFloat, (), (value))
struct StatInt {
  std::int64_t value = 0;
};
BOOST_DESCRIBE_STRUCT(StatInt, (), (value))
struct StatString {
  std::string value;
};
BOOST_DESCRIBE_STRUCT(StatString, (), (value))
struct StatBool {
  bool value = false;
};
BOOST_DESCRIBE_STRUCT(StatBool, (), (value))

struct StatValue {
  std::optional<StatFloat> float_numerator{};
  std::optional<StatFloat> float_denominator{};
  std::optional<StatInt> int_numerator{};
  std::optional<StatInt> int_denominator{};
  std::optional<StatString> string_value{};
  std::optional<StatBool> bool_value{};
  std::string unit{};
  std::string description{};
};
BOOST_DESCRIBE_STRUCT(StatValue, (),
                      (float_numerator, float_denominator, int_numerator, int_denominator, string_value, bool_value,
                       unit, description))

struct StatObject {
  std::map<std::string, std::string> nested{};  // each value is an encoded StatObject
  std::map<std::string, StatValue> attributes{};
};
BOOST_DESCRIBE_STRUCT(StatObject, (), (nested, attributes))

struct MeasuredDevice {
  std::optional<StatValue> summary{};
  std::optional<StatObject> stats{};
  PluginTime timestamp{};
};
BOOST_DESCRIBE_STRUCT(MeasuredDevice, (), (summary, stats, timestamp))

struct MeasuredGroup {
  std::string vendor;
  std::string type;
  std::string name;
  std::map<std::string, MeasuredDevice> instances{};  // by device ID
};
BOOST_DESCRIBE_STRUCT(MeasuredGroup, (), (vendor, type, name, instances))

/// One message of the Stats stream.
struct DeviceStatsResponse {
  std::vector<MeasuredGroup> groups;
};
BOOST_DESCRIBE_STRUCT(DeviceStatsResponse, (), (groups))

}  // namespace core::wire::plugin
