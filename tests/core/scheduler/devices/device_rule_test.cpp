// Names, typed values and operators in `device` blocks.
#include "core/scheduler/device_rule.hpp"

#include <gtest/gtest.h>

#include "core/model/device_attribute.hpp"
#include "core/model/device_use.hpp"
#include "tests/core/scheduler/devices/device_world.hpp"

namespace {
using namespace tests;

TEST(DeviceNames, HaveOneToThreeParts) {
  const model::NodeDeviceGroup group = gpus("A100/80GB", {});
  for (const char* label : {"gpu", "nvidia/gpu", "nvidia/gpu/A100/80GB", "nvidia/", "/gpu", "//A100/80GB"})
    EXPECT_TRUE(model::names_group(label, group)) << label;
  for (const char* label : {"nvidia", "GPU", "amd/gpu", "gpu/nvidia", "nvidia/gpu/A100", "nvidia/fpga/A100/80GB"})
    EXPECT_FALSE(model::names_group(label, group)) << label;
}

char order_of_literals(const char* left, const char* right) {
  const auto order =
      model::compare_device_attributes(model::parse_device_attribute(left), model::parse_device_attribute(right));
  if (!order) return '?';
  return std::is_eq(*order) ? '=' : std::is_lt(*order) ? '<' : '>';
}

TEST(DeviceAttributes, CompareAcrossUnitsOfOneQuantity) {
  const std::tuple<const char*, char, const char*> cases[] = {
      {"1 GiB", '=', "1024MiB"},   {"1 GiB", '>', "1 GB"},
      {"1 kB", '=', "1 KB"},       {"1.5 GiB", '=', "1536 MiB"},
      {"16 EiB", '>', "1 EiB"},    {"1 GiB/s", '=', "1024 MiB/s"},
      {"1 GiB/s", '?', "1 GiB"},   {"1.5 GHz", '=', "1500 MHz"},
      {"1 W", '<', "1500 mW"},     {"1 mW", '<', "1 MW"},
      {"1 GW", '=', "1000000 kW"}, {"1 W", '?', "1 MHz"},
      {"1024", '?', "1 KiB"},      {"10", '>', "9"},
      {"-1", '<', "+0.5"},         {"1", '?', "true"},
      {"True", '=', "t"},          {"abc", '<', "abd"},
      {"1 gib", '?', "1 GiB"},     {"GiB", '?', "1 GiB"},
      {"NaN", '?', "NaN"},         {"9007199254740993", '>', "9007199254740992"}};
  for (const auto& [left, order, right] : cases)
    EXPECT_EQ(order_of_literals(left, right), order) << left << ", " << right;
}

// The IDs of the devices that satisfy the rule.
std::string allowed_by(const char* left, const char* operand, const char* right) {
  model::NodeDeviceGroup group = gpus("3090", {"0", "1", "x"});
  group.attributes["driver"] = {.string_value = "535.104.05"};
  group.attributes["features"] = {.string_value = "ecc, mig"};
  group.attributes["display"] = {.bool_value = false};
  group.attributes["cuda"] = {.int_value = 12};
  const scheduler::DeviceRule rule(left, operand, right);
  std::string ids;
  for (const model::NodeDevice& device : group.instances)
    if (rule.met_by(group) && rule.met_by(group, device)) ids += device.id;
  return ids;
}

TEST(DeviceRules, SupportEveryOperator) {
  const std::tuple<const char*, const char*, const char*, bool> cases[] = {
      {"${device.vendor}", "=", "nvidia", true},
      {"${device.type}", "!=", "gpu", false},
      {"${device.model}", "is", "3090", true},
      {"${device.model}", "not", "4090", true},
      {"${device.model}", "regexp", "30", true},
      {"${device.model}", ">", "1", false},
      {"${device.attr.memory}", ">=", "16 GiB", true},
      {"${device.attr.memory}", ">", "16 GiB", false},
      {"${device.attr.memory}", "<", "17.5 GB", true},
      {"${device.attr.memory}", "<=", "16 GB", false},
      {"${device.attr.memory}", "==", "16GiB", true},
      {"${device.attr.memory}", "!=", "8 GiB", true},
      {"${device.attr.memory}", "!=", "8", false},
      {"${device.attr.memory}", "regexp", "16", false},
      {"8 GiB", "<", "${device.attr.memory}", true},
      {"${device.attr.display}", "=", "false", true},
      {"${device.attr.display}", "!=", "true", true},
      {"${device.attr.driver}", "version", ">= 535.100, < 536", true},
      {"${device.attr.driver}", "semver", ">= 536.0.0", false},
      {"${device.attr.cuda}", "version", ">= 11.8", true},
      {"${device.attr.features}", "set_contains", "mig,ecc", true},
      {"${device.attr.features}", "set_contains_all", "mig,nvlink", false},
      {"${device.attr.features}", "set_contains_any", "mig,nvlink", true},
      {"${device.attr.cuda}", "is_set", "", true},
      {"${device.attr.cuda}", "is_not_set", "", false},
      {"${device.attr.none}", "is_not_set", "", true},
      {"${device.attr.none}", "!=", "1", true},
      {"${device.attr.none}", "!=", "${device.attr.other}", false},
      {"${device.attr.none}", "<", "1", false},
      {"${attr.kernel.name}", "=", "linux", false}};
  for (const auto& [left, operand, right, holds] : cases)
    EXPECT_EQ(allowed_by(left, operand, right), holds ? "01x" : "") << left << ' ' << operand << ' ' << right;
}

TEST(DeviceRules, SelectSingleDevicesByID) {
  EXPECT_EQ(allowed_by("${device.ids}", "set_contains", "x, 0"), "0x");
  EXPECT_EQ(allowed_by("${device.ids}", "set_contains", "1"), "1");
  EXPECT_EQ(allowed_by("${device.ids}", "set_contains", "1,gone"), "");
  EXPECT_EQ(allowed_by("${device.ids}", "set_contains_any", "1,gone"), "1");
  EXPECT_EQ(allowed_by("x,gone", "set_contains_any", "${device.ids}"), "x");
  EXPECT_EQ(allowed_by("${device.ids}", "=", "1"), "1");
  EXPECT_EQ(allowed_by("${device.ids}", "!=", "0"), "1x");
  EXPECT_EQ(allowed_by("${device.ids}", "regexp", "^[0-9]$"), "01");
}

}  // namespace
