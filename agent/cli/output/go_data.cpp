#include "agent/cli/output/go_data.hpp"

#include <algorithm>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "core/describe/json.hpp"
#include "core/describe/text.hpp"
#include "core/model/acl.hpp"
#include "core/model/allocation.hpp"
#include "core/model/deployment.hpp"
#include "core/model/evaluation.hpp"
#include "core/model/job.hpp"
#include "core/model/node.hpp"
#include "core/model/node_pool.hpp"
#include "core/template/go_values.hpp"
#include "core/template/json.hpp"

namespace agent::cli {
namespace {

using FieldKind = core::describe::Kind;
using TemplateValue = core::templates::Value;

/// Maps API field names to their types, which JSON does not carry.
class FieldKinds {
 public:
  FieldKinds() {
    namespace model = core::model;
    add_all<model::Job, model::Allocation, model::Evaluation, model::Deployment, model::Node, model::NodePool,
            model::AclToken>();
    // Fields of responses that have no model type.
    for (const char* const name : {"Items", "Dynamic", "Static", "Tags"}) text_maps_.insert(name);
    for (const char* const name : {"Items", "Dynamic", "Static", "Tags", "Summary"})
      kinds_[name].insert(FieldKind::map);
    for (const char* const name : {"Stats", "stats", "config"}) kinds_[name].insert(FieldKind::json);
  }

  bool may_be(std::string_view name, FieldKind kind) const {
    const auto found = kinds_.find(name);
    return found != kinds_.end() && found->second.contains(kind);
  }
  bool is_text_map(std::string_view name) const { return text_maps_.contains(name); }

 private:
  template <class... T>
  void add_all() {
    (add(core::describe::type_of<T>()), ...);
  }

  void add(const core::describe::Type& type) {
    if (type.element != nullptr) return add(type.element());
    if (!seen_.insert(&type).second) return;
    for (const core::describe::Field& field : type.fields) {
      const core::describe::Type* held = &field.type();
      while (held->kind == FieldKind::optional || held->kind == FieldKind::shared) held = &held->element();
      kinds_[field.json_name].insert(held->kind);
      if (held->kind == FieldKind::map && held->element().kind == FieldKind::text) text_maps_.insert(field.json_name);
      add(*held);
    }
  }

  std::map<std::string, std::set<FieldKind>, std::less<>> kinds_;
  std::set<std::string, std::less<>> text_maps_;
  std::set<const core::describe::Type*> seen_;
};

TemplateValue null_field(const FieldKinds& kinds, std::string_view name) {
  namespace templates = core::templates;
  if (kinds.may_be(name, FieldKind::structure)) return {};
  if (kinds.may_be(name, FieldKind::list)) return TemplateValue::zero(templates::types::list);
  if (kinds.is_text_map(name)) return TemplateValue::zero(templates::types::text_map);
  if (kinds.may_be(name, FieldKind::map) || kinds.may_be(name, FieldKind::json))
    return TemplateValue::zero(templates::types::map);
  // A token's expiration time is a pointer in Go, so it stays nil.
  const bool is_time = kinds.may_be(name, FieldKind::wall_time) && name != "ExpirationTime";
  return is_time ? templates::go_time_of({}) : TemplateValue();
}

/// `name` is the struct field that holds the value. It is empty for list and map elements.
TemplateValue field_value(const FieldKinds& kinds, std::string_view name, const Json& value) {
  namespace templates = core::templates;
  if (value.is_null()) return null_field(kinds, name);
  if (value.is_int64() && kinds.may_be(name, FieldKind::duration) && !kinds.may_be(name, FieldKind::integer))
    return TemplateValue(std::int64_t{value.get_int64()}, templates::types::go_duration);
  if (value.is_string() && kinds.may_be(name, FieldKind::wall_time))
    if (const auto time = core::describe::parse_wall_time(text(value))) return templates::go_time_of(*time);
  if (value.is_array()) {
    std::vector<TemplateValue> out;
    for (const Json& item : items(value)) out.push_back(field_value(kinds, "", item));
    return {templates::types::list, std::move(out)};
  }
  if (!value.is_object() || kinds.may_be(name, FieldKind::json)) return templates::from_json(value);
  const bool is_map = kinds.may_be(name, FieldKind::map);
  templates::Map out;
  for (const auto& [key, member] : value.get_object())
    out.set(key, field_value(kinds, is_map ? std::string_view() : std::string_view(key), member));
  if (!is_map) return {templates::types::go_struct, std::move(out)};
  const bool has_texts = std::ranges::all_of(out.entries, [](const auto& entry) { return entry.second.is_text(); });
  return {has_texts && kinds.is_text_map(name) ? templates::types::text_map : templates::types::map, std::move(out)};
}

template <class T>
Json with_omitted_fields(Json value) {
  if (auto* const list = value.if_array())
    for (Json& item : *list) item = with_omitted_fields<T>(std::move(item));
  if (!value.is_object()) return value;
  const T empty;
  for (const core::describe::Field& field : core::describe::type_of<T>().fields)
    if (field.omit_empty)
      value.get_object().emplace(field.json_name, core::describe::to_json(field.type(), field.in(&empty)));
  return value;
}

}  // namespace

core::templates::Value template_data(const Json& value) { return field_value(FieldKinds(), "", value); }

Json with_all_alloc_fields(Json alloc) {
  Json out = with_omitted_fields<core::model::Allocation>(std::move(alloc));
  // Print null for Services. The field is a list in our model, but in Nomad's Go struct it is an unused map, which
  // cannot be decoded from a list.
  if (auto* const fields = out.if_object()) (*fields)["Services"] = nullptr;
  return out;
}

Json with_all_eval_fields(Json evals) { return with_omitted_fields<core::model::Evaluation>(std::move(evals)); }

}  // namespace agent::cli
