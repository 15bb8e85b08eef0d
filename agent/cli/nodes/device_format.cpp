#include "agent/cli/nodes/device_format.hpp"

#include <algorithm>
#include <map>
#include <tuple>
#include <vector>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "agent/cli/output/columns.hpp"

namespace agent::cli {
namespace {

/// "nvidia/gpu/Tesla T4[GPU-1]"
std::string qualified_device(const Json& group, const std::string& id) {
  std::string name = text(group, "Vendor");
  for (const char* const key : {"Type", "Name"})
    if (const std::string part = text(group, key); !part.empty()) name += '/' + part;
  return fmt::format("{}[{}]", name, id);
}

/// Nomad cuts a fraction after three digits.
std::string device_number(const Json& value) {
  if (!value.is_double()) return std::to_string(number(value));
  const std::string digits = go_number(real(value));
  const std::size_t point = digits.find('.');
  return point == std::string::npos || digits.contains('e') ? digits : digits.substr(0, point + 4);
}

std::string with_unit(const std::string& amount, const Json& value) {
  const std::string unit = text(value, "Unit");
  return unit.empty() ? amount : amount + ' ' + unit;
}

std::string statistic_text(const Json& value) {
  if (value.is_null()) return "<none>";
  if (at(value, "BoolVal").is_bool()) return truth(value, "BoolVal") ? "true" : "false";
  if (at(value, "StringVal").is_string()) return text(value, "StringVal");
  for (const std::string kind : {"Float", "Int"}) {
    const Json& numerator = at(value, kind + "NumeratorVal");
    const Json& denominator = at(value, kind + "DenominatorVal");
    if (numerator.is_number())
      return with_unit(device_number(numerator) + (denominator.is_number() ? " / " + device_number(denominator) : ""),
                       value);
  }
  return "<unknown>";
}

std::string device_attribute_text(const Json& value) {
  for (const char* const kind : {"Float", "Int"})
    if (at(value, kind).is_number()) return with_unit(device_number(at(value, kind)), value);
  if (at(value, "String").is_string()) return text(value, "String");
  if (at(value, "Bool").is_bool()) return truth(value, "Bool") ? "true" : "false";
  return "<unknown>";
}

std::map<std::string, std::string> summaries_by_device(const Json& stats) {
  std::map<std::string, std::string> out;
  for (const Json& group : items(stats))
    for (const auto& [id, device] : members(group, "InstanceStats"))
      out[qualified_device(group, id)] = statistic_text(at(*device, "Summary"));
  return out;
}

void add_statistics(const Json& object, const std::string& prefix, std::vector<Row>& rows) {
  for (const auto& [name, value] : members(object, "Attributes"))
    rows.push_back({prefix + name, statistic_text(*value)});
  for (const auto& [name, nested] : members(object, "Nested")) add_statistics(*nested, prefix + name + '.', rows);
}

}  // namespace

std::string format_device_summaries(const Json& stats) {
  std::vector<Row> rows;
  for (const auto& [device, summary] : summaries_by_device(stats)) rows.push_back({device, summary});
  return rows.empty() ? "" : format_table(rows);
}

std::string format_device_summaries(const Json& stats, const Json& node) {
  std::map<std::string, std::string> summaries = summaries_by_device(stats);
  std::vector<Row> rows;
  for (const Json& group : items(at(node, {"NodeResources", "Devices"})))
    for (const Json& device : items(group, "Instances")) {
      const std::string name = qualified_device(group, text(device, "ID"));
      rows.push_back({name, summaries[name]});
    }
  std::ranges::sort(rows);
  return rows.empty() ? "" : format_table(rows);
}

std::string format_device_stats(const Json& stats) {
  std::vector<std::string> blocks;
  for (const Json& group : items(stats))
    for (const auto& [id, device] : members(group, "InstanceStats")) {
      std::vector<Row> rows{{"Device", qualified_device(group, id)}};
      add_statistics(at(*device, "Stats"), "", rows);
      std::sort(rows.begin() + 1, rows.end());
      blocks.push_back(format_pairs(rows));
    }
  return fmt::format("{}", fmt::join(blocks, "\n\n"));
}

std::string format_device_attributes(const Json& node) {
  std::vector<std::vector<Row>> groups;
  for (const Json& group : items(at(node, {"NodeResources", "Devices"}))) {
    std::vector<Row> rows{
        {"Device Group", fmt::format("{}/{}/{}", text(group, "Vendor"), text(group, "Type"), text(group, "Name"))}};
    for (const auto& [name, value] : members(group, "Attributes"))
      rows.push_back({name, device_attribute_text(*value)});
    if (rows.size() > 1) groups.push_back(std::move(rows));
  }
  std::ranges::sort(groups);
  std::string out;
  for (const std::vector<Row>& rows : groups) out += (out.empty() ? "" : "\n\n") + format_pairs(rows);
  return out;
}

std::string format_device_holders(const Json& node, const Json& allocations) {
  std::map<std::tuple<std::string, std::string, std::string>, std::vector<std::string>> holders;
  for (const Json& alloc : items(allocations)) {
    const std::string status = text(alloc, "ClientStatus");
    if (status == "complete" || status == "failed" || status == "lost") continue;
    for (const auto& [name, task] : members(at(alloc, {"AllocatedResources", "Tasks"})))
      for (const Json& held : items(*task, "Devices"))
        for (const Json& id : items(held, "DeviceIDs"))
          holders[{text(held, "Vendor"), text(held, "Type"), text(id)}].push_back(text(alloc, "ID"));
  }
  std::vector<Row> rows{{"Device", "Healthy", "Allocation", "Message"}};
  for (const Json& group : items(at(node, {"NodeResources", "Devices"})))
    for (const Json& device : items(group, "Instances")) {
      const std::string id = text(device, "ID");
      rows.push_back({qualified_device(group, id), truth(device, "Healthy") ? "true" : "false",
                      fmt::format("{}", fmt::join(holders[{text(group, "Vendor"), text(group, "Type"), id}], ",")),
                      text(device, "HealthDescription")});
    }
  std::sort(rows.begin() + 1, rows.end());
  return rows.size() == 1 ? "" : format_table(rows);
}

std::string format_task_devices(const Json& resources) {
  std::vector<Row> rows;
  for (const Json& held : items(resources, "Devices"))
    for (const Json& id : items(held, "DeviceIDs")) rows.push_back({qualified_device(held, text(id))});
  return rows.empty() ? "" : format_table(rows);
}

}  // namespace agent::cli
