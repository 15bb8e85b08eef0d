// A node's devices, such as GPUs, as its device plugins report them.
#pragma once

#include <array>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include <boost/describe/class.hpp>

#include "core/describe/type.hpp"

namespace core::model {

/// Exactly one of the four values is set. Only a number has a unit.
struct DeviceAttribute {
  std::optional<double> float_value{};
  std::optional<std::int64_t> int_value{};
  std::optional<std::string> string_value{};
  std::optional<bool> bool_value{};
  std::string unit{};
  friend bool operator==(const DeviceAttribute&, const DeviceAttribute&) = default;
};
BOOST_DESCRIBE_STRUCT(DeviceAttribute, (), (float_value, int_value, string_value, bool_value, unit))

struct DeviceLocality {
  std::string pci_bus_id;
  friend bool operator==(const DeviceLocality&, const DeviceLocality&) = default;
};
BOOST_DESCRIBE_STRUCT(DeviceLocality, (), (pci_bus_id))

struct NodeDevice {
  std::string id;
  bool healthy = false;
  std::string health_description{};
  std::optional<DeviceLocality> locality{};
  friend bool operator==(const NodeDevice&, const NodeDevice&) = default;
};
BOOST_DESCRIBE_STRUCT(NodeDevice, (), (id, healthy, health_description, locality))

/// The devices of one model. One `device` block is served from one group.
struct NodeDeviceGroup {
  std::string vendor;
  std::string type;
  std::string name;
  std::vector<NodeDevice> instances{};
  std::map<std::string, DeviceAttribute> attributes{};
  friend bool operator==(const NodeDeviceGroup&, const NodeDeviceGroup&) = default;
};
BOOST_DESCRIBE_STRUCT(NodeDeviceGroup, (), (vendor, type, name, instances, attributes))

}  // namespace core::model

namespace core::describe {
template <>
struct JsonRules<model::DeviceAttribute> {
  static constexpr std::array rules{JsonRule{"float_value", "Float"}, JsonRule{"int_value", "Int"},
                                    JsonRule{"string_value", "String"}, JsonRule{"bool_value", "Bool"}};
};
template <>
struct JsonRules<model::DeviceLocality> {
  static constexpr std::array rules{JsonRule{"pci_bus_id", "PciBusID"}};
};
}  // namespace core::describe
