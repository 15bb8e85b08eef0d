#include "simulator/tools/rehearse/fields.hpp"

#include <algorithm>
#include <cctype>
#include <map>
#include <ranges>

#include <fmt/format.h>

#include "core/base/check.hpp"
#include "core/base/function_ref.hpp"
#include "core/base/text.hpp"
#include "core/describe/json.hpp"
#include "core/migration/releases.hpp"
#include "simulator/tools/rehearse/field_table.hpp"
#include "simulator/tools/rehearse/outcome.hpp"

namespace simulator::rehearse {
namespace {

namespace describe = core::describe;

struct Treated {
  Treatment treatment = Treatment::copied;
  std::string_view feature{};

  bool is_dropped() const { return treatment == Treatment::harmless || treatment == Treatment::doubtful; }
};
using TreatedFields = std::multimap<std::pair<std::string_view, std::string_view>, Treated>;

const TreatedFields& treated_fields() {
  static const TreatedFields all = [] {
    TreatedFields out;
    for (const FieldRow& row : field_rows())
      for (const auto& [fields, treatment] : {std::pair{row.copied, Treatment::copied},
                                              {row.replaced, Treatment::replaced},
                                              {row.harmless, Treatment::harmless}})
        for (const std::string_view field : core::base::split(fields, " "))
          out.insert({{row.type, field}, {treatment}});
    for (const DoubtfulField& row : doubtful_fields())
      out.insert({{row.type, row.field}, {Treatment::doubtful, row.feature}});
    return out;
  }();
  return all;
}

const Treated& treated(const describe::Type& type, const describe::Field& field) {
  const auto found = treated_fields().find({type.name, field.name});
  core::check(found != treated_fields().end(), "each field has a row in field_table.cpp");
  return found->second;
}

using DroppedVisitor = core::base::FunctionRef<void(const Treated&, const describe::Type&, const void*)>;

// Calls `visit` with each dropped field within `value`.
void each_dropped_field(const describe::Type& type, const void* value, DroppedVisitor visit) {
  using enum describe::Kind;
  if (type.kind == structure) {
    for (const describe::Field& field : type.fields) {
      if (const Treated& how = treated(type, field); how.is_dropped())
        visit(how, field.type(), field.in(value));
      else
        each_dropped_field(field.type(), field.in(value), visit);
    }
  } else if (type.kind == optional) {
    if (const void* const inner = type.get(value)) each_dropped_field(type.element(), inner, visit);
  } else if (type.kind == list) {
    for (std::size_t i = 0; i < type.list_size(value); ++i)
      each_dropped_field(type.element(), type.list_at(value, i), visit);
  } else if (type.kind == map && type.element().kind == structure) {
    std::vector<const void*> values;
    type.map_each(value, &values, [](void* into, const void*, const void* one) {
      static_cast<std::vector<const void*>*>(into)->push_back(one);
    });
    for (const void* const one : values) each_dropped_field(type.element(), one, visit);
  }
}

bool is_same_key(std::string_view one, std::string_view other) {
  return std::ranges::equal(one, other,
                            [](unsigned char a, unsigned char b) { return std::tolower(a) == std::tolower(b); });
}

bool is_extra_key(const describe::Type& type, std::string_view key) {
  const auto row = std::ranges::find(extra_keys(), type.name, &ExtraKeys::type);
  return row != extra_keys().end() && std::ranges::count(core::base::split(row->keys, " "), key) > 0;
}

void add_unknown_fields(std::vector<std::string>& out, const describe::Type& type, const boost::json::value& value) {
  using enum describe::Kind;
  if (type.kind == optional) add_unknown_fields(out, type.element(), value);
  if (type.kind == list && value.is_array())
    for (const boost::json::value& item : value.get_array()) add_unknown_fields(out, type.element(), item);
  if (!value.is_object() || (type.kind != map && type.kind != structure)) return;
  for (const auto& member : value.get_object()) {
    if (type.kind == map) {
      add_unknown_fields(out, type.element(), member.value());
      continue;
    }
    const std::string_view key = member.key();
    const auto field =
        std::ranges::find_if(type.fields, [&](const describe::Field& one) { return is_same_key(one.json_name, key); });
    if (field == type.fields.end()) {
      if (core::migration::is_set(member.value()) && !core::migration::is_dispensable_field(type.name, key) &&
          !is_extra_key(type, key))
        add_new(out, {fmt::format("{}.{}", type.name, key)});
    } else if (member.value().is_structured() && !treated(type, *field).is_dropped()) {
      add_unknown_fields(out, field->type(), member.value());
    }
  }
}

}  // namespace

std::vector<Treatment> treatments_of(const describe::Type& type, const describe::Field& field) {
  std::vector<Treatment> out;
  const auto [first, last] = treated_fields().equal_range({type.name, field.name});
  for (auto row = first; row != last; ++row) out.push_back(row->second.treatment);
  return out;
}

std::vector<std::string> fields_in_table() {
  std::vector<std::string> out;
  for (const auto& [key, how] : treated_fields()) out.push_back(fmt::format("{}.{}", key.first, key.second));
  return out;
}

void drop_fields(const describe::Type& type, void* value) {
  // The tables read lists and maps only as constants. The field is a part of `value`, which is not constant.
  each_dropped_field(type, value, [](const Treated&, const describe::Type& of_field, const void* field) {
    core::check(of_field.reset != nullptr, "a dropped field can be reset");
    of_field.reset(const_cast<void*>(field));
  });
}

std::vector<std::string> doubtful_features(const describe::Type& type, const void* value) {
  std::vector<std::string> out;
  each_dropped_field(type, value, [&](const Treated& how, const describe::Type& of_field, const void* field) {
    if (how.treatment == Treatment::doubtful && core::migration::is_set(describe::to_json(of_field, field)))
      add_new(out, {std::string(how.feature)});
  });
  return out;
}

std::vector<std::string> unknown_fields(const describe::Type& type, const boost::json::value& json) {
  std::vector<std::string> out;
  add_unknown_fields(out, type, json);
  return out;
}

}  // namespace simulator::rehearse
