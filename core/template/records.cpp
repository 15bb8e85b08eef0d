#include "core/template/records.hpp"

#include <algorithm>

#include "core/template/go_time.hpp"
#include "core/template/go_values.hpp"

namespace core::templates {
namespace {

Value time_value(WallTime time) {
  Record out;
  out.printed = format_time(time, "2006-01-02 15:04:05.999999999 -0700 MST");
  out.methods = {{"Time", go_time_of(time)}, {"String", Value(*out.printed)}};
  return {types::nano_time, std::move(out)};
}

std::vector<std::pair<std::string, Value>> fields_of(const VariableMetadata& from) {
  return {{"Namespace", Value(from.name_space)},        {"Path", Value(from.path)},
          {"CreateIndex", Value(from.create_index)},    {"ModifyIndex", Value(from.modify_index)},
          {"CreateTime", time_value(from.create_time)}, {"ModifyTime", time_value(from.modify_time)}};
}

Value metadata_value(const VariableMetadata& from) {
  return {types::variable_metadata, Record{fields_of(from), from.path, {}}};
}

/// Returns the items as a map. Each item has the given methods.
Map items_map(const std::map<std::string, std::string>& items,
              const std::vector<std::pair<std::string, Value>>& methods) {
  Map out;
  for (const auto& [key, value] : items) {
    Record item{{{"Key", Value(key)}, {"Value", Value(value)}}, value, methods};
    item.methods.emplace_back("String", Value(value));
    out.set(key, Value(types::variable_item, std::move(item)));
  }
  return out;
}

}  // namespace

Value service_tags(std::vector<std::string> tags) {
  std::ranges::sort(tags);
  std::vector<Value> out;
  for (auto& tag : tags) out.emplace_back(std::move(tag));
  return {types::tags, std::move(out)};
}

std::string_view item_hint(const Value& value) {
  return &value.type() == &types::variable_item ? " (for the text of a variable's item, write .Value after its name)"
                                                : "";
}

Value empty_variable_item() {
  return {types::variable_item, Record{{{"Key", Value("")}, {"Value", Value("")}}, "", {{"String", Value("")}}}};
}

Value service_instances(std::vector<ServiceInstance> instances) {
  std::ranges::stable_sort(instances, {}, &ServiceInstance::name);
  std::vector<Value> out;
  for (auto& one : instances) {
    out.emplace_back(types::service, Record{{{"ID", Value(one.id)},
                                             {"Name", Value(one.name)},
                                             {"Node", Value(one.node)},
                                             {"Address", Value(one.address)},
                                             {"Port", Value(one.port)},
                                             {"Datacenter", Value(one.datacenter)},
                                             {"Tags", service_tags(std::move(one.tags))},
                                             {"JobID", Value(one.job_id)},
                                             {"AllocID", Value(one.alloc_id)}},
                                            {},
                                            {}});
  }
  return {types::services, std::move(out)};
}

Value service_names(std::vector<ServiceName> services) {
  std::ranges::stable_sort(services, {}, &ServiceName::name);
  std::vector<Value> out;
  for (auto& one : services) {
    out.emplace_back(types::service_name,
                     Record{{{"Name", Value(one.name)}, {"Tags", service_tags(std::move(one.tags))}}, {}, {}});
  }
  return {types::service_names, std::move(out)};
}

Value variable_list(const std::vector<VariableMetadata>& variables) {
  std::vector<Value> out;
  for (const auto& one : variables) out.push_back(metadata_value(one));
  return {types::variable_list, std::move(out)};
}

Value variable_items(const VariableMetadata& metadata, const std::map<std::string, std::string>& items) {
  const auto about = metadata_value(metadata);
  // The items reached through `.Parent` have no `.Parent` of their own.
  auto fields = fields_of(metadata);
  fields.emplace_back("Items", Value(types::variable_items, items_map(items, {{"Metadata", about}})));
  const Value parent(types::variable, Record{std::move(fields), {}, {{"Metadata", about}}});
  auto out = items_map(items, {{"Metadata", about}, {"Parent", parent}});
  std::vector<std::string> keys, values;
  std::vector<Value> tuples;
  Map plain;
  for (const auto& [key, value] : items) {
    keys.push_back(key);
    values.push_back(value);
    tuples.emplace_back(types::tuple, Record{{{"K", Value(key)}, {"V", Value(value)}}, {}, {}});
    plain.set(key, Value(value));
  }
  out.methods = {{"Keys", Value::of_texts(keys)},
                 {"Values", Value::of_texts(values)},
                 {"Tuples", Value(types::tuples, std::move(tuples))},
                 {"ItemsMap", Value(types::map, std::move(plain))},
                 {"Metadata", about},
                 {"Parent", parent}};
  return {types::variable_items, std::move(out)};
}

}  // namespace core::templates
