// One constraint or affinity of a `device` block: `${device.attr.memory} >= 2 GiB`.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "core/model/device.hpp"
#include "core/scheduler/constraint.hpp"

namespace core::scheduler {

/// A device satisfies the rule if both `met_by(group)` and `met_by(group, device)` hold.
class DeviceRule {
 public:
  DeviceRule(std::string_view l_target, std::string_view operand, std::string_view r_target);

  /// The part that is the same for all devices of a group. With a set operator, `${device.ids}` is the group's IDs.
  bool met_by(const model::NodeDeviceGroup& group) const;
  /// The part that depends on the device's ID. With a set operator, the other side must list the ID. With any other
  /// operator, `${device.ids}` is this one ID.
  bool met_by(const model::NodeDeviceGroup& group, const model::NodeDevice& device) const;

 private:
  using Value = std::optional<model::DeviceAttribute>;
  struct Side {
    explicit Side(std::string_view target);
    Value resolve(const model::NodeDeviceGroup& group, std::string_view ids) const;
    /// Returns the value as a string, if it is one. A literal can always be read as a string.
    std::optional<std::string_view> text_of(const Value& value) const;

    std::string text;
    Value literal;
    bool is_ids = false;
  };

  bool holds(const model::NodeDeviceGroup& group, std::string_view ids) const;
  bool compares(const model::DeviceAttribute& left, const model::DeviceAttribute& right) const;

  Side left_;
  Side right_;
  std::string operand_;
  CompiledConstraint on_text_;
};

}  // namespace core::scheduler
