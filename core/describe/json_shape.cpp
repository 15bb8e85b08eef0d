#include "core/describe/json_shape.hpp"

#include <algorithm>
#include <utility>

#include <boost/json/array.hpp>
#include <boost/json/object.hpp>

#include "core/base/check.hpp"
#include "core/describe/json.hpp"
#include "core/describe/scalar.hpp"

namespace core::describe {
namespace {

JsonShape& object_within(JsonShape& shape) {
  JsonShape* at = &shape;
  while (at->form != JsonShape::Form::object) {
    check(at->parts.size() == 1, "only an object has members");
    at = &at->parts.front();
  }
  return *at;
}

JsonShape holder_shape(JsonShape::Form form, const Type* type, JsonShape element) {
  JsonShape out{form, type};
  out.parts.push_back(std::move(element));
  return out;
}

JsonShape object_shape(const Type& type) {
  JsonShape out{JsonShape::Form::object, &type};
  out.parts.reserve(type.fields.size());
  for (const Field& field : type.fields) {
    const Kind kind = field.type().kind;
    JsonShape& member = out.parts.emplace_back(renamed(shape_of(field.type()), field.json_name));
    member.offset = field.offset;
    member.omit_empty = field.omit_empty;
    member.null_when_empty = !field.empty_not_null && (kind == Kind::list || kind == Kind::map || kind == Kind::bytes ||
                                                       kind == Kind::wall_time);
  }
  return out;
}

JsonView null_view() {
  static const boost::json::value null;
  return view_of(null);
}

boost::json::value map_tree(JsonView map, const void* context) {
  struct Gathered {
    const JsonShape& element;
    const void* context;
    boost::json::object out;
  } gathered{map.shape->parts.front(), context, {}};
  map.shape->type->map_each(map.at, &gathered, [](void* raw, const void* key, const void* value) {
    auto& to = *static_cast<Gathered*>(raw);
    to.out.emplace(*static_cast<const std::string*>(key), to_tree({&to.element, value}, to.context));
  });
  return std::move(gathered.out);
}

}  // namespace

JsonShape& JsonShape::member(std::string_view wanted) {
  std::vector<JsonShape>& members = object_within(*this).parts;
  const auto found = std::ranges::find(members, wanted, &JsonShape::name);
  check(found != members.end(), "the shape has the requested member");
  return *found;
}

void JsonShape::remove(std::string_view unwanted) {
  std::vector<JsonShape>& members = object_within(*this).parts;
  members.erase(members.begin() + (&member(unwanted) - members.data()));
}

void JsonShape::add(JsonShape added) { object_within(*this).parts.push_back(std::move(added)); }

JsonShape shape_of(const Type& type) {
  using Form = JsonShape::Form;
  if (type.kind == Kind::text) return {Form::text, &type};
  if (type.kind == Kind::json) return tree_shape();
  if (type.kind == Kind::optional || type.kind == Kind::shared)
    return holder_shape(Form::held, &type, shape_of(type.element()));
  if (type.kind == Kind::list) return holder_shape(Form::list, &type, shape_of(type.element()));
  if (type.kind == Kind::map && type.key().kind == Kind::text)
    return holder_shape(Form::map, &type, shape_of(type.element()));
  if (type.kind == Kind::structure && type.own_parse == nullptr) return object_shape(type);
  return {Form::scalar, &type};
}

JsonShape tree_shape() { return {JsonShape::Form::tree, &type_of<boost::json::value>()}; }

JsonShape pointers_to(JsonShape element) {
  return holder_shape(JsonShape::Form::pointers, nullptr, std::move(element));
}

JsonShape computed(std::string_view name, JsonShape shape, JsonGetter get) {
  shape.get = get;
  return renamed(std::move(shape), name);
}

JsonShape renamed(JsonShape member, std::string_view name) {
  member.name = name;
  member.label = '"' + member.name + "\":";
  return member;
}

JsonView view_of(const boost::json::value& tree) {
  static const JsonShape shape = tree_shape();
  return {&shape, &tree};
}

JsonView unwrapped(JsonView view) {
  while (view.shape->form == JsonShape::Form::held) {
    view = {&view.shape->parts.front(), view.shape->type->get(view.at)};
    if (view.at == nullptr) return null_view();
  }
  return view;
}

JsonView member_view(const JsonShape& member, const void* object, JsonScratch& scratch) {
  const void* at =
      member.get != nullptr ? member.get(object, scratch) : static_cast<const char*>(object) + member.offset;
  const bool has_rule = member.get == nullptr && (member.omit_empty || member.null_when_empty);
  if (at == nullptr || (has_rule && is_zero(*member.type, at))) return member.omit_empty ? JsonView{} : null_view();
  if (member.get == nullptr && member.type != nullptr && member.type->packing != nullptr)
    scratch.unpacked = unpack_for_reading(*member.type, at);
  return unwrapped({&member, at});
}

std::size_t list_size(JsonView list) {
  if (list.shape->form == JsonShape::Form::list) return list.shape->type->list_size(list.at);
  return static_cast<const std::vector<const void*>*>(list.at)->size();
}

JsonView list_item(JsonView list, std::size_t index) {
  const bool is_own = list.shape->form == JsonShape::Form::list;
  return unwrapped({&list.shape->parts.front(), is_own
                                                    ? list.shape->type->list_at(list.at, index)
                                                    : (*static_cast<const std::vector<const void*>*>(list.at))[index]});
}

const std::string* enumerator_name(const Type& type, const void* at) {
  if (type.kind != Kind::enumeration) return nullptr;
  const auto found = std::ranges::find(type.enumerators, read_integer(type, at), &Enumerator::value);
  return found == type.enumerators.end() ? nullptr : &found->name;
}

boost::json::value to_tree(JsonView view, const void* context) {
  using Form = JsonShape::Form;
  view = unwrapped(view);
  const Form form = view.shape->form;
  if (form == Form::map) return map_tree(view, context);
  if (form == Form::list || form == Form::pointers) {
    boost::json::array out;
    out.reserve(list_size(view));
    for (std::size_t i = 0; i < list_size(view); ++i) out.push_back(to_tree(list_item(view, i), context));
    return out;
  }
  if (form != Form::object) return to_json(*view.shape->type, view.at);
  boost::json::object out;
  out.reserve(view.shape->parts.size());
  JsonScratch scratch{context};
  for (const JsonShape& member : view.shape->parts)
    if (const JsonView inner = member_view(member, view.at, scratch); inner.shape != nullptr)
      out.emplace(member.name, to_tree(inner, context));
  return out;
}

}  // namespace core::describe
