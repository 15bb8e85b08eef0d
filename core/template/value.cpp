#include "core/template/value.hpp"

#include <algorithm>

#include "core/base/check.hpp"
#include "core/template/consul_records.hpp"
#include "core/template/records.hpp"

namespace core::templates {
namespace {

void release(std::vector<Value>& pending) {
  while (!pending.empty()) {
    Value last = std::move(pending.back());
    pending.pop_back();
    last.release_into(pending);
  }
}

const Value* find_named(const std::vector<std::pair<std::string, Value>>& all, std::string_view name) {
  const auto found = std::ranges::find(all, name, [](const auto& one) { return std::string_view(one.first); });
  return found == all.end() ? nullptr : &found->second;
}

/// Orders the keys of a mixed-type map. Strings come before numbers, which matches Go's observed output.
int rank(const Value& value) {
  switch (value.kind()) {
    case Type::Kind::any:
      return 0;
    case Type::Kind::text:
      return 1;
    case Type::Kind::integer:
      return 2;
    case Type::Kind::natural:
      return 3;
    case Type::Kind::real:
      return 4;
    case Type::Kind::boolean:
      return 5;
    default:
      return 6;
  }
}

}  // namespace

Value::Value(std::string value, const Type& type)
    : type_(&type), held_(std::make_shared<const std::string>(std::move(value))) {}
Value::Value(const Type& type, std::vector<Value> elements)
    : type_(&type), held_(std::make_shared<List>(std::move(elements))) {}
Value::Value(const Type& type, Map entries) : type_(&type), held_(std::make_shared<Map>(std::move(entries))) {}
Value::Value(const Type& type, Record fields) : type_(&type), held_(std::make_shared<Record>(std::move(fields))) {}
Value::Value(Counter numbers) : type_(&types::counter), held_(std::make_shared<Counter>(numbers)) {}

Value Value::zero(const Type& type) {
  switch (type.kind) {
    case Type::Kind::boolean:
      return Value(false);
    case Type::Kind::integer:
      return Value(std::int64_t{0}, type);
    case Type::Kind::natural:
      return Value(std::uint64_t{0}, type);
    case Type::Kind::real:
      return Value(0.0);
    case Type::Kind::text:
      return Value("");
    case Type::Kind::list:
      return {type, std::vector<Value>()};
    case Type::Kind::map:
      return {type, Map()};
    case Type::Kind::record:  // service addresses and variable items are structs; other records are pointers
      if (&type == &types::service_address)
        return {type, Record{{{"Address", Value("")}, {"Port", Value(std::int64_t{0})}}}};
      return &type == &types::variable_item ? empty_variable_item() : Value();
    default:
      return {};
  }
}

Value Value::nil_of(const Type& type) {
  Value out = zero(type);
  out.typed_nil_ = true;
  return out;
}

Value Value::of_texts(const std::vector<std::string>& texts) {
  std::vector<Value> out;
  out.reserve(texts.size());
  for (const auto& text : texts) out.emplace_back(text);
  return {types::texts, std::move(out)};
}

Value Value::scratch() {
  Value out;
  out.type_ = &types::scratch;
  return out;
}

const std::vector<Value>& Value::list() const { return std::get<std::shared_ptr<List>>(held_)->elements; }
Map& Value::map() const { return *std::get<std::shared_ptr<Map>>(held_); }
const Record& Value::record() const { return *std::get<std::shared_ptr<Record>>(held_); }

void Value::release_into(std::vector<Value>& out) {
  if (auto* list = std::get_if<std::shared_ptr<List>>(&held_); list && *list && list->use_count() == 1) {
    for (auto& element : (*list)->elements) out.push_back(std::move(element));
    (*list)->elements.clear();
  } else if (auto* map = std::get_if<std::shared_ptr<Map>>(&held_); map && *map && map->use_count() == 1) {
    for (auto& [key, value] : (*map)->entries) out.push_back(std::move(value));
    (*map)->entries.clear();
  }
}

List::~List() { release(elements); }

Map::~Map() {
  std::vector<Value> pending;
  for (auto& [key, value] : entries) {
    if (value.is_list() || value.is_map()) pending.push_back(std::move(value));
  }
  release(pending);
}

const Value* Map::find(std::string_view key) const {
  const auto found = entries.find(key);
  return found == entries.end() ? nullptr : &found->second;
}

const Value* Record::find(std::string_view field) const { return find_named(fields, field); }

bool KeyOrder::operator()(const Value& left, const Value& right) const {
  if (const int a = rank(left), b = rank(right); a != b) return a < b;
  switch (left.kind()) {
    case Type::Kind::boolean:
      return left.boolean() < right.boolean();
    case Type::Kind::integer:
      return left.integer() < right.integer();
    case Type::Kind::natural:
      return left.natural() < right.natural();
    case Type::Kind::real:
      return left.real() < right.real();
    case Type::Kind::text:
      return left.text() < right.text();
    default:
      return false;
  }
}
bool KeyOrder::operator()(const Value& left, std::string_view right) const {
  return left.is_text() ? left.text() < right : left.is_nil();
}
bool KeyOrder::operator()(std::string_view left, const Value& right) const {
  return right.is_text() ? left < right.text() : !right.is_nil();
}

bool assignable(const Type& from, const Type& to) {
  if (&from == &to || to.kind == Type::Kind::any) return true;
  if (from.kind != to.kind) return false;
  // Go does not accept a json.Number as a string, but jobs written for earlier releases of this agent rely on it.
  if (&from == &types::json_number) return &to == &types::text;
  if (from.kind == Type::Kind::list) return from.element == to.element;
  if (from.kind == Type::Kind::map) return from.element == to.element && from.key == to.key;
  return from.name == to.name;
}

bool truth(const Value& value) {
  switch (value.kind()) {
    case Type::Kind::any:
      return false;
    case Type::Kind::boolean:
      return value.boolean();
    case Type::Kind::integer:
      return value.integer() != 0;
    case Type::Kind::natural:
      return value.natural() != 0;
    case Type::Kind::real:
      return value.real() != 0;
    case Type::Kind::text:
    case Type::Kind::list:
    case Type::Kind::map:
      return *length(value) > 0;
    case Type::Kind::record:
    case Type::Kind::channel:
    case Type::Kind::scratch:
      return true;
  }
  return false;
}

std::optional<std::size_t> length(const Value& value) {
  if (value.is_text()) return value.text().size();
  if (value.is_list()) return value.list().size();
  if (value.is_map()) return value.map().entries.size();
  if (value.kind() == Type::Kind::channel) return 0;
  return std::nullopt;
}

bool reaches(const Value& value, const Value& inner, std::size_t budget) {
  check(inner.is_map(), "only maps are mutable, so only maps can form a cycle");
  std::vector<const Value*> pending{&value};
  for (std::size_t looked = 0; !pending.empty(); ++looked) {
    if (looked == budget) return true;
    const Value& next = *pending.back();
    pending.pop_back();
    if (next.is_map()) {
      if (&next.map() == &inner.map()) return true;
      for (const auto& [key, held] : next.map().entries) pending.push_back(&held);
    } else if (next.is_list()) {
      for (const auto& held : next.list()) pending.push_back(&held);
    }
  }
  return false;
}

}  // namespace core::templates
