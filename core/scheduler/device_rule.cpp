#include "core/scheduler/device_rule.hpp"

#include "core/model/device_attribute.hpp"

namespace core::scheduler {
namespace {

bool is_set_operator(std::string_view operand) { return operand.starts_with("set_contains"); }
bool is_equality(std::string_view operand) { return operand == "=" || operand == "==" || operand == "is"; }
bool is_inequality(std::string_view operand) { return operand == "!=" || operand == "not"; }
bool is_ordering(std::string_view operand) { return operand.starts_with('<') || operand.starts_with('>'); }

std::string joined_ids(const model::NodeDeviceGroup& group) {
  std::string ids;
  for (const model::NodeDevice& device : group.instances) ids.append(ids.empty() ? "" : ",").append(device.id);
  return ids;
}

}  // namespace

DeviceRule::Side::Side(std::string_view target) : text(target), is_ids(target == "${device.ids}") {
  if (!target.starts_with("${")) literal = model::parse_device_attribute(target);
}

DeviceRule::Value DeviceRule::Side::resolve(const model::NodeDeviceGroup& group, std::string_view ids) const {
  constexpr std::string_view attribute_prefix = "${device.attr.";
  const auto string = [](std::string_view value) { return model::DeviceAttribute{.string_value = std::string(value)}; };
  if (literal) return literal;
  if (is_ids) return string(ids);
  if (text == "${device.vendor}") return string(group.vendor);
  if (text == "${device.type}") return string(group.type);
  if (text == "${device.model}") return string(group.name);
  if (!text.starts_with(attribute_prefix)) return std::nullopt;
  std::string key = text.substr(attribute_prefix.size());
  if (key.ends_with('}')) key.pop_back();
  const auto found = group.attributes.find(key);
  return found != group.attributes.end() ? Value(found->second) : std::nullopt;
}

std::optional<std::string_view> DeviceRule::Side::text_of(const Value& value) const {
  if (literal) return text;
  if (value && value->string_value) return *value->string_value;
  return std::nullopt;
}

DeviceRule::DeviceRule(std::string_view l_target, std::string_view operand, std::string_view r_target)
    : left_(l_target), right_(r_target), operand_(operand), on_text_(l_target, operand, r_target) {}

bool DeviceRule::met_by(const model::NodeDeviceGroup& group) const {
  if (!left_.is_ids && !right_.is_ids) return holds(group, "");
  return !is_set_operator(operand_) || holds(group, joined_ids(group));
}

bool DeviceRule::met_by(const model::NodeDeviceGroup& group, const model::NodeDevice& device) const {
  if (!left_.is_ids && !right_.is_ids) return true;
  if (!is_set_operator(operand_)) return holds(group, device.id);
  const Side& other = left_.is_ids ? right_ : left_;
  const Value list = other.resolve(group, device.id);
  return on_text_.compare(other.text_of(list), device.id);
}

bool DeviceRule::holds(const model::NodeDeviceGroup& group, std::string_view ids) const {
  // A job with these was accepted by earlier releases. They say nothing about devices.
  if (operand_.starts_with("distinct_")) return true;
  const Value left = left_.resolve(group, ids);
  const Value right = right_.resolve(group, ids);
  if (operand_ == "is_set" || operand_ == "is_not_set") return left.has_value() == (operand_ == "is_set");
  if (!left || !right) return is_inequality(operand_) && (left || right);
  const auto left_text = left_.text_of(left);
  const auto right_text = right_.text_of(right);
  // A literal that looks like a number, such as the model "3090", may equal a string.
  if (is_equality(operand_) || is_inequality(operand_))
    return left_text && right_text && (left->string_value || right->string_value)
               ? on_text_.compare(left_text, right_text)
               : compares(*left, *right);
  if (is_ordering(operand_)) return compares(*left, *right);
  if (!left_text && left->int_value && (operand_ == "version" || operand_ == "semver"))
    return on_text_.compare(std::to_string(*left->int_value), right_text);
  return on_text_.compare(left_text, right_text);
}

bool DeviceRule::compares(const model::DeviceAttribute& left, const model::DeviceAttribute& right) const {
  const auto order = model::compare_device_attributes(left, right);
  if (!order) return false;
  if (std::is_eq(*order)) return is_equality(operand_) || operand_ == "<=" || operand_ == ">=";
  return is_inequality(operand_) || operand_.starts_with(std::is_lt(*order) ? '<' : '>');
}

}  // namespace core::scheduler
