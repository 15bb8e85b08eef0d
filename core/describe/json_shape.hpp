// How a described value looks in JSON, as a table that is made once: its members with their names, and those that are
// added, left out or computed. Text is written, and members are looked up, straight from the value.
//
//     JsonShape shape = shape_of(type_of<Node>());
//     shape.remove("ReportLife");
//     shape.add(computed("Drain", tree_shape(), [](const void* node, JsonScratch& scratch) { ... }));
//
// Invariant: an unchanged shape_of(type) shows a value as to_json(type, value) does.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include <boost/json/value.hpp>

#include "core/describe/type.hpp"

namespace core::describe {

/// Room for one computed value. What is computed next in the same scratch replaces it.
struct JsonScratch {
  const void* context = nullptr;  // whatever the caller has given for its getters
  boost::json::value tree{};
  std::vector<const void*> items{};

  /// For a getter of a tree_shape().
  const void* hold(boost::json::value value) {
    tree = std::move(value);
    return &tree;
  }
};

/// The value of a computed member of `object`. Null is JSON's null, or no member at all where that is `omit_empty`.
using JsonGetter = const void* (*)(const void* object, JsonScratch& scratch);

struct JsonShape {
  enum class Form : std::uint8_t {
    text,      // std::string
    scalar,    // a boolean, a number, an enumerator, a time, bytes: as to_json has it
    tree,      // boost::json::value
    held,      // optional or shared
    list,      // of the type's own kind
    pointers,  // a list that a getter has gathered in JsonScratch::items
    map,       // with text keys
    object,
  };
  Form form = Form::object;
  const Type* type = nullptr;
  std::vector<JsonShape> parts{};  // the members of an object; the one element of what holds others

  // As a member of an object.
  std::string name{};
  std::string label{};  // "\"Name\":"
  std::size_t offset = 0;
  JsonGetter get = nullptr;  // in place of the offset
  bool omit_empty = false;
  bool null_when_empty = false;

  // These look through optionals, lists and maps to the object within. A name that it does not have is a bug.
  JsonShape& member(std::string_view wanted);
  void remove(std::string_view unwanted);
  /// As the last member.
  void add(JsonShape added);
};

JsonShape shape_of(const Type& type);
JsonShape tree_shape();
JsonShape pointers_to(JsonShape element);
/// `shape` as a member whose value `get` finds.
JsonShape computed(std::string_view name, JsonShape shape, JsonGetter get);
/// The same member under another name.
JsonShape renamed(JsonShape member, std::string_view name);

/// A value with its shape. Both have to outlive it.
struct JsonView {
  const JsonShape* shape = nullptr;  // null: a member that is left out
  const void* at = nullptr;
};
JsonView view_of(const boost::json::value& tree);
/// A view whose form is not `held`: of what is held, or of a null tree.
JsonView unwrapped(JsonView view);
/// A member of an object, unwrapped. It may lie in `scratch`.
JsonView member_view(const JsonShape& member, const void* object, JsonScratch& scratch);
/// Of the forms `list` and `pointers`.
std::size_t list_size(JsonView list);
JsonView list_item(JsonView list, std::size_t index);
/// The name of an enumeration's value; null for one that has none, and for other types.
const std::string* enumerator_name(const Type& type, const void* at);

/// As a tree, for callers that go on to change it or to put it into another.
boost::json::value to_tree(JsonView view, const void* context = nullptr);

}  // namespace core::describe
