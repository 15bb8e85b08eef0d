// The JSON layout of a described type, as a table that is built once. Members can be added, removed or computed. With
// this table, callers can write JSON and look up members without first converting the C++ value to a JSON tree.
//
//     JsonShape shape = shape_of(type_of<Node>());
//     shape.remove("ReportLife");
//     shape.add(computed("Drain", tree_shape(), [](const void* node, JsonScratch& scratch) { ... }));
//
// Invariant: an unmodified shape_of(type) produces the same JSON as to_json(type, value).
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include <boost/json/value.hpp>

#include "core/describe/type.hpp"

namespace core::describe {

/// Storage for one computed value. The next computed value overwrites it.
struct JsonScratch {
  const void* context = nullptr;  // caller-supplied data that getters can read
  boost::json::value tree{};
  std::vector<const void*> items{};
  std::shared_ptr<const void> unpacked{};  // a copy of a member that is stored packed
  /// Where getters may keep memory from one row to the next. Null unless a JsonWriter calls them.
  std::shared_ptr<void>* reused = nullptr;

  /// Stores the result of a tree_shape() getter and returns its address.
  const void* hold(boost::json::value value) {
    tree = std::move(value);
    return &tree;
  }
};

/// Returns the value of a computed member of `object`. A null pointer means JSON null, or omits an `omit_empty` member.
using JsonGetter = const void* (*)(const void* object, JsonScratch& scratch);

struct JsonShape {
  enum class Form : std::uint8_t {
    text,      // std::string
    scalar,    // boolean, number, enumerator, time or bytes, encoded as by to_json
    tree,      // boost::json::value
    held,      // an optional or a shared pointer
    list,      // a list stored in the value itself
    pointers,  // a list that a getter has gathered in JsonScratch::items
    map,       // a map with string keys
    object,
  };
  Form form = Form::object;
  const Type* type = nullptr;
  std::vector<JsonShape> parts{};  // an object's members, or a container's element shape

  // The following fields apply when the shape is a member of an object.
  std::string name{};
  std::string label{};  // the name as written in JSON, such as "\"Name\":"
  std::size_t offset = 0;
  JsonGetter get = nullptr;  // if set, used instead of the offset
  bool omit_empty = false;
  bool null_when_empty = false;

  // These methods descend through optionals, lists and maps to the inner object. An unknown member name is a bug.
  JsonShape& member(std::string_view wanted);
  void remove(std::string_view unwanted);
  /// Appends a member.
  void add(JsonShape added);
};

JsonShape shape_of(const Type& type);
JsonShape tree_shape();
JsonShape pointers_to(JsonShape element);
/// Returns a member with the given shape whose value is computed by `get`.
JsonShape computed(std::string_view name, JsonShape shape, JsonGetter get);
/// Returns a copy of the member with a different name.
JsonShape renamed(JsonShape member, std::string_view name);

/// A value with its shape. Both must outlive the view.
struct JsonView {
  const JsonShape* shape = nullptr;  // null if the member is omitted
  const void* at = nullptr;
};
JsonView view_of(const boost::json::value& tree);
/// Follows optionals and shared pointers (`held` views) to the value they contain. Returns a view of JSON null if one
/// of them is empty.
JsonView unwrapped(JsonView view);
/// Returns an unwrapped view of an object's member. The view may point into `scratch`.
JsonView member_view(const JsonShape& member, const void* object, JsonScratch& scratch);
/// Both functions require a view whose form is `list` or `pointers`.
std::size_t list_size(JsonView list);
JsonView list_item(JsonView list, std::size_t index);
/// Returns the name of an enum value, or null if the value is unnamed or the type is not an enum.
const std::string* enumerator_name(const Type& type, const void* at);

/// Converts the view to a JSON tree, for callers that modify or embed it.
boost::json::value to_tree(JsonView view, const void* context = nullptr);

}  // namespace core::describe
