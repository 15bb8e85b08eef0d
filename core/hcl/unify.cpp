#include "core/hcl/unify.hpp"

#include <algorithm>
#include <set>

namespace core::hcl {
namespace {

using List = Value::List;
using Object = Value::Object;

// Unifies, in place, the items that `pick` selects from each value.
template <class Items, class Pick>
bool unify_picked(std::vector<Items*>& holders, const Pick& pick) {
  List picked;
  for (Items* items : holders) pick(*items, [&](Value& item) { picked.push_back(item); });
  auto unified = unify(picked);
  if (!unified) return false;
  auto next = unified->begin();
  for (Items* items : holders) pick(*items, [&](Value& item) { item = std::move(*next++); });
  return true;
}

// Lists of equal length are treated as tuples, so each position is unified separately.
bool unify_lists(std::vector<List*>& lists) {
  const std::size_t size = lists.front()->size();
  if (!std::ranges::all_of(lists, [&](const List* list) { return list->size() == size; }))
    return unify_picked(lists, [](List& list, const auto& take) { std::ranges::for_each(list, take); });
  for (std::size_t i = 0; i < size; ++i)
    if (!unify_picked(lists, [i](List& list, const auto& take) { take(list[i]); })) return false;
  return true;
}

// Objects with the same keys are unified per key. Otherwise they are treated as maps with a single value type.
bool unify_objects(std::vector<Object*>& objects) {
  const auto same_names = [&](const Object* object) {
    return std::ranges::equal(*object, *objects.front(), {}, &Object::value_type::first, &Object::value_type::first);
  };
  if (!std::ranges::all_of(objects, same_names))
    return unify_picked(objects, [](Object& object, const auto& take) {
      for (auto& [name, item] : object) take(item);
    });
  for (const auto& [name, item] : Object(*objects.front()))
    if (!unify_picked(objects, [&name](Object& object, const auto& take) { take(object.find(name)->second); }))
      return false;
  return true;
}

// Copies the contents of each value, unifies them with `unify_all`, and returns new values.
template <class Items, class Get, class UnifyAll>
std::optional<List> unify_nested(const List& values, const Get& get, const UnifyAll& unify_all) {
  std::vector<Items> copies;
  for (const Value& value : values) copies.push_back(value.is_null() ? Items{} : get(value));
  std::vector<Items*> holders;
  for (std::size_t i = 0; i < values.size(); ++i)
    if (!values[i].is_null()) holders.push_back(&copies[i]);
  if (!unify_all(holders)) return std::nullopt;
  List out;
  for (std::size_t i = 0; i < values.size(); ++i)
    out.push_back(values[i].is_null() ? Value() : Value(std::move(copies[i])));
  return out;
}

}  // namespace

std::optional<Value::List> unify(const Value::List& values) {
  std::set<Value::Kind> kinds;
  for (const Value& value : values)
    if (!value.is_null()) kinds.insert(value.kind());
  if (kinds == std::set{Value::Kind::list})
    return unify_nested<List>(values, [](const Value& value) { return value.as_list(); }, &unify_lists);
  if (kinds == std::set{Value::Kind::object})
    return unify_nested<Object>(values, [](const Value& value) { return value.as_object(); }, &unify_objects);
  if (kinds.size() <= 1) return values;
  const bool nested = kinds.contains(Value::Kind::list) || kinds.contains(Value::Kind::object);
  if (nested || !kinds.contains(Value::Kind::string)) return std::nullopt;
  List out;
  for (const Value& value : values) out.push_back(value.is_null() ? value : Value(*to_string(value)));
  return out;
}

}  // namespace core::hcl
