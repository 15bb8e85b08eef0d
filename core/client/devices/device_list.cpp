#include "core/client/devices/device_list.hpp"

#include <algorithm>
#include <cmath>
#include <utility>

#include <fmt/format.h>

#include "core/base/utf8.hpp"
#include "core/model/device_attribute.hpp"
#include "core/model/device_use.hpp"
#include "core/plugins/untrusted_text.hpp"
#include "core/wire/plugin/device.hpp"

namespace core::client {
namespace {

constexpr std::size_t max_device_name_bytes = 256;  // of a vendor, type, model, ID or attribute name
constexpr std::size_t max_device_text_bytes = 1024;
// Items are groups, devices and attributes. A node may have twice as much as a plugin, which still fits into a row of
// the servers' state.
constexpr std::size_t max_plugin_device_items = 8192;
constexpr std::size_t max_plugin_device_bytes = std::size_t{512} << 10;

bool is_device_name(std::string_view name) {
  return !name.empty() && name.size() <= max_device_name_bytes && base::is_utf8(name) &&
         std::ranges::none_of(name, [](unsigned char byte) { return byte < 0x20 || byte == 0x7f; });
}

std::string device_text(std::string_view text, std::size_t max_bytes = max_device_text_bytes) {
  return base::valid_utf8(plugins::shortened(text, max_bytes));
}

std::string invalid_device_name(std::string_view what, std::string_view name) {
  if (name.empty()) return fmt::format("{} is empty", what);
  return fmt::format("{} {:?} is not printable text of at most {} bytes", what, device_text(name, 64),
                     max_device_name_bytes);
}

std::size_t device_items_of(const model::NodeDeviceGroup& group) {
  return 1 + group.instances.size() + group.attributes.size();
}

// Health descriptions are counted apart, so that a change of health never moves a group over the limit.
std::size_t device_bytes_of(const model::NodeDeviceGroup& group) {
  std::size_t bytes = model::device_name(group).size();
  for (const model::NodeDevice& device : group.instances)
    bytes += device.id.size() + (device.locality ? device.locality->pci_bus_id.size() : 0);
  for (const auto& [name, attribute] : group.attributes)
    bytes += name.size() + (attribute.string_value ? attribute.string_value->size() : 0);
  return bytes;
}

std::string fault_of_attribute(const wire::plugin::PluginAttribute& attribute) {
  const bool is_number = attribute.float_value || attribute.int_value;
  const auto set = {attribute.float_value.has_value(), attribute.int_value.has_value(),
                    attribute.string_value.has_value(), attribute.bool_value.has_value()};
  if (std::ranges::count(set, true) != 1) return "does not have exactly one value";
  if (attribute.float_value && !std::isfinite(*attribute.float_value)) return "is not a finite number";
  if (attribute.string_value && attribute.string_value->size() > max_device_text_bytes)
    return fmt::format("is longer than {} bytes", max_device_text_bytes);
  if (attribute.unit.empty()) return "";
  if (!is_number) return "has a unit but is not a number";
  if (!model::is_device_unit(attribute.unit))
    return fmt::format("has the unknown unit {:?}", device_text(attribute.unit, 64));
  return "";
}

class DeviceListReader {
 public:
  void add(const wire::plugin::DetectedGroup& detected) {
    model::NodeDeviceGroup group{detected.vendor, detected.type, detected.name};
    for (const auto& [what, name] :
         {std::pair{"a group's vendor", &group.vendor}, std::pair{"a group's type", &group.type},
          std::pair{"a group's name", &group.name}})
      if (!is_device_name(*name)) return list_.refuse(invalid_device_name(what, *name));
    const std::string label = model::device_name(group);
    if (!labels_.insert(label).second) return list_.refuse(fmt::format("group {} is listed twice", label));
    for (const wire::plugin::DetectedDevice& device : detected.devices) add_device(group, label, device);
    for (const auto& [name, attribute] : detected.attributes) add_attribute(group, label, name, attribute);
    if (items_ + device_items_of(group) > max_plugin_device_items ||
        bytes_ + device_bytes_of(group) > max_plugin_device_bytes)
      return list_.refuse(
          fmt::format("group {} exceeds a plugin's limit of {} groups, devices and attributes in {} KiB", label,
                      max_plugin_device_items, max_plugin_device_bytes >> 10));
    items_ += device_items_of(group);
    bytes_ += device_bytes_of(group);
    std::ranges::sort(group.instances, {}, &model::NodeDevice::id);
    list_.groups.push_back(std::move(group));
  }

  // Plugins list their devices in the random order of a Go map, which must not count as a change.
  DeviceList take() {
    std::ranges::sort(list_.groups, {}, [](const model::NodeDeviceGroup& group) { return model::device_name(group); });
    return std::move(list_);
  }

 private:
  void add_device(model::NodeDeviceGroup& group, const std::string& label, const wire::plugin::DetectedDevice& device) {
    if (!is_device_name(device.id))
      return list_.refuse(fmt::format("in group {}, {}", label, invalid_device_name("a device's ID", device.id)));
    // Reserve names devices by ID alone, so an ID must be unique among all groups of the plugin.
    if (!ids_.insert(device.id).second)
      return list_.refuse(fmt::format("in group {}, device {} is listed a second time", label, device.id));
    model::NodeDevice own{device.id, device.healthy, device_text(device.health_description)};
    description_bytes_ += own.health_description.size();
    if (description_bytes_ > max_description_bytes) own.health_description.clear();
    if (device.locality) own.locality = {device_text(device.locality->pci_bus_id, max_device_name_bytes)};
    group.instances.push_back(std::move(own));
  }

  void add_attribute(model::NodeDeviceGroup& group, const std::string& label, const std::string& name,
                     const wire::plugin::PluginAttribute& attribute) {
    if (!is_device_name(name))
      return list_.refuse(fmt::format("in group {}, {}", label, invalid_device_name("an attribute's name", name)));
    if (const std::string fault = fault_of_attribute(attribute); !fault.empty())
      return list_.refuse(fmt::format("in group {}, attribute {} {}", label, name, fault));
    model::DeviceAttribute own{attribute.float_value, attribute.int_value, attribute.string_value, attribute.bool_value,
                               attribute.unit};
    if (own.string_value) own.string_value = base::valid_utf8(*own.string_value);
    group.attributes.emplace(name, std::move(own));
  }

  static constexpr std::size_t max_description_bytes = std::size_t{64} << 10;  // of all devices together

  DeviceList list_;
  std::set<std::string> labels_;
  std::set<std::string> ids_;
  std::size_t items_ = 0;
  std::size_t bytes_ = 0;
  std::size_t description_bytes_ = 0;
};

}  // namespace

void DeviceList::refuse(std::string why) {
  if (refusals++ == 0) first_refusal = std::move(why);
}

std::string DeviceList::problem() const {
  return refusals <= 1 ? first_refusal : fmt::format("{} (and {} more)", first_refusal, refusals - 1);
}

std::expected<DeviceList, std::string> read_device_list(std::string_view message) {
  const auto fingerprint = wire::plugin::read<wire::plugin::DeviceFingerprint>(message);
  if (!fingerprint) return std::unexpected(fingerprint.error());
  DeviceListReader reader;
  for (const wire::plugin::DetectedGroup& group : fingerprint->groups) reader.add(group);
  return reader.take();
}

void NodeDeviceList::add(const std::string& plugin, const model::NodeDeviceGroup& group) {
  const auto refuse = [&](const std::string& why) {
    list_.refuse(fmt::format("group {} of plugin {} {}", model::device_name(group), plugin, why));
  };
  // The groups of one plugin cannot conflict with each other.
  for (std::size_t place = 0; place < plugins_.size() && plugins_[place] != plugin; ++place)
    if (const model::NodeDeviceGroup& other = list_.groups[place];
        other.name == group.name && other.vendor == group.vendor && other.type == group.type)
      return refuse("is already reported by plugin " + plugins_[place]);
  for (const model::NodeDevice& device : group.instances)
    if (identities_.contains({group.vendor, group.type, device.id}))
      return refuse(fmt::format("has device {}, which another plugin already reports", device.id));
  if (items_ + device_items_of(group) > 2 * max_plugin_device_items ||
      bytes_ + device_bytes_of(group) > 2 * max_plugin_device_bytes)
    return refuse(fmt::format("exceeds a node's limit of {} groups, devices and attributes in {} KiB",
                              2 * max_plugin_device_items, 2 * max_plugin_device_bytes >> 10));
  items_ += device_items_of(group);
  bytes_ += device_bytes_of(group);
  for (const model::NodeDevice& device : group.instances) identities_.emplace(group.vendor, group.type, device.id);
  list_.groups.push_back(group);
  plugins_.push_back(plugin);
}

const std::string* NodeDeviceList::plugin_of(const model::AllocatedDevice& group, const std::string& id) const {
  for (std::size_t place = 0; place < plugins_.size(); ++place)
    if (const model::NodeDeviceGroup& own = list_.groups[place];
        own.vendor == group.vendor && own.type == group.type &&
        std::ranges::binary_search(own.instances, id, {}, &model::NodeDevice::id))
      return &plugins_[place];
  return nullptr;
}

}  // namespace core::client
