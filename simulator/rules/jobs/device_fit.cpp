#include "simulator/rules/jobs/device_fit.hpp"

#include <algorithm>
#include <map>
#include <span>
#include <utility>
#include <vector>

#include <re2/re2.h>

namespace simulator::promises {
namespace {

// An amount in the smallest unit of its quantity.
struct Measure {
  double amount = 0;
  std::string_view quantity;
};

std::optional<Measure> measure_of(double number, const std::string& unit) {
  static const std::map<std::string, Measure> units{
      {"", {1, ""}},         {"KiB", {0x1p10, "size"}}, {"MiB", {0x1p20, "size"}}, {"GiB", {0x1p30, "size"}},
      {"MB", {1e6, "size"}}, {"GB", {1e9, "size"}},     {"MHz", {1e6, "rate"}},    {"GHz", {1e9, "rate"}},
      {"W", {1e3, "power"}}};
  const auto found = units.find(unit);
  if (found == units.end()) return std::nullopt;
  return Measure{number * found->second.amount, found->second.quantity};
}

std::optional<bool> compare_measures(const model::DeviceAttribute& has, const std::string& operand,
                                     const std::string& text) {
  static const re2::RE2 literal(R"((\d{1,9}) ?([A-Za-z]*))");
  double number = 0;
  std::string unit;
  if (!has.int_value || !re2::RE2::FullMatch(text, literal, &number, &unit)) return std::nullopt;
  const auto left = measure_of(static_cast<double>(*has.int_value), has.unit);
  const auto right = measure_of(number, unit);
  if (!left || !right || left->quantity != right->quantity) return std::nullopt;
  if (operand == "!=") return left->amount != right->amount;
  if (operand.find_first_not_of("<=>") != std::string::npos) return std::nullopt;
  return left->amount == right->amount ? operand.ends_with('=')
                                       : operand.starts_with(left->amount < right->amount ? '<' : '>');
}

// Only texts that cannot be read as a number or a boolean are compared.
std::optional<bool> compare_words(const std::string& has, const std::string& operand, const std::string& text) {
  static const re2::RE2 word(R"([A-Za-z][\w -]{5,}|[A-Za-z][\w -]*\d[\w -]*|[a-eg-hj-mo-su-z][\w -]*)");
  if ((operand != "=" && operand != "!=") || !re2::RE2::FullMatch(text, word)) return std::nullopt;
  return (has == text) == (operand == "=");
}

std::optional<bool> meets(const std::string& target, const std::string& operand, const std::string& text,
                          const model::NodeDeviceGroup& group, const model::NodeDevice& device) {
  constexpr std::string_view attribute = "${device.attr.";
  if (target == "${device.vendor}") return compare_words(group.vendor, operand, text);
  if (target == "${device.type}") return compare_words(group.type, operand, text);
  if (target == "${device.model}") return compare_words(group.name, operand, text);
  if (target == "${device.ids}" && operand == "set_contains_any" && !text.contains(' '))
    return (',' + text + ',').contains(',' + device.id + ',');
  if (!target.starts_with(attribute) || text.contains("${")) return std::nullopt;
  const auto found = group.attributes.find(target.substr(attribute.size(), target.size() - attribute.size() - 1));
  if (operand == "is_set" || operand == "is_not_set") return (found != group.attributes.end()) == (operand == "is_set");
  if (found == group.attributes.end()) return operand == "!=" || operand == "not";
  const model::DeviceAttribute& has = found->second;
  if (has.string_value) return compare_words(*has.string_value, operand, text);
  if (has.bool_value && operand == "=" && (text == "true" || text == "false"))
    return *has.bool_value == (text == "true");
  return compare_measures(has, operand, text);
}

bool is_named(const std::string& name, const model::NodeDeviceGroup& group) {
  const std::string kind = group.vendor + '/' + group.type;
  return name == group.type || name == kind || name == kind + '/' + group.name;
}

using DeviceRequests = std::span<const model::RequestedDevice* const>;
using TakenDevices = std::vector<const model::NodeDevice*>;

// Tries every group for each request, but only the first suitable devices of a group. So it may miss an assignment.
// NOLINTNEXTLINE(misc-no-recursion): as deep as there are requests
bool can_serve(DeviceRequests requests, const model::Node& node, const TakenDevices& taken) {
  if (requests.empty()) return true;
  const model::RequestedDevice& request = *requests.front();
  for (const model::NodeDeviceGroup& group : node.node_resources.devices) {
    TakenDevices next = taken;
    for (const model::NodeDevice& device : group.instances)
      if (next.size() - taken.size() < request.count && std::ranges::count(taken, &device) == 0 &&
          accepts(request, group, device) == true)
        next.push_back(&device);
    if (request.count > 0 && next.size() - taken.size() == request.count && can_serve(requests.subspan(1), node, next))
      return true;
  }
  return false;
}

}  // namespace

std::optional<bool> accepts(const model::RequestedDevice& request, const model::NodeDeviceGroup& group,
                            const model::NodeDevice& device) {
  const bool has_empty_part = ('/' + request.name + '/').contains("//");
  if (has_empty_part) return std::nullopt;
  if (!is_named(request.name, group)) return false;
  std::optional<bool> out = true;
  for (const model::Constraint& one : request.constraints) {
    const auto is_met = meets(one.l_target, one.operand, one.r_target, group, device);
    if (is_met == false) return false;
    if (!is_met) out.reset();
  }
  return out;
}

std::optional<std::int64_t> preference_for(const model::RequestedDevice& request, const model::NodeDeviceGroup& group,
                                           const model::NodeDevice& device) {
  std::int64_t sum = 0;
  for (const model::Affinity& one : request.affinities) {
    const auto is_met = meets(one.l_target, one.operand, one.r_target, group, device);
    if (!is_met) return std::nullopt;
    sum += *is_met ? one.weight : 0;
  }
  return sum;
}

bool holds_device(const model::Allocation& alloc, const std::string& vendor, const std::string& type,
                  const std::string& id) {
  for (const auto& [name, task] : alloc.allocated_resources.tasks)
    for (const model::AllocatedDevice& device : task.devices)
      if (device.vendor == vendor && device.type == type && std::ranges::count(device.device_ids, id) > 0) return true;
  return false;
}

bool has_free_devices(const model::TaskGroup& group, const model::Node& node, const Allocs& others) {
  constexpr std::size_t max_requests = 6;  // the search is exponential
  std::vector<const model::RequestedDevice*> requests;
  for (const model::Task& task : group.tasks)
    if (task.resources)
      for (const model::RequestedDevice& request : task.resources->devices) requests.push_back(&request);
  if (requests.empty()) return true;
  TakenDevices taken;
  for (const model::NodeDeviceGroup& kind : node.node_resources.devices)
    for (const model::NodeDevice& device : kind.instances) {
      const auto holds = [&](const Alloc& other) { return holds_device(*other, kind.vendor, kind.type, device.id); };
      if (!device.healthy || std::ranges::any_of(others, holds)) taken.push_back(&device);
    }
  return requests.size() <= max_requests && can_serve(requests, node, taken);
}

}  // namespace simulator::promises
