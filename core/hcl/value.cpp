#include "core/hcl/value.hpp"

#include <algorithm>
#include <array>

#include "core/base/check.hpp"

namespace core::hcl {
namespace {

std::size_t add_sizes(std::size_t a, std::size_t b) {
  const auto most = std::numeric_limits<std::size_t>::max();
  return a > most - b ? most : a + b;
}

}  // namespace

struct Value::ListNode {
  List items;
  std::size_t weight = 2;
  std::uint32_t depth = 1;
};
struct Value::ObjectNode {
  Object items;
  std::size_t weight = 2;
  std::uint32_t depth = 1;
};

Value::Value(double number) {
  auto exact = Number::from_double(number);
  check(exact.has_value(), "numbers are finite");
  data_ = std::move(*exact);
}

Value::Value(List items) {
  auto node = std::make_shared<ListNode>();
  for (const Value& item : items) {
    node->weight = add_sizes(node->weight, add_sizes(item.weight(), 2));
    node->depth = std::max(node->depth, item.depth() + 1);
  }
  node->items = std::move(items);
  data_ = std::shared_ptr<const ListNode>(std::move(node));
}

Value::Value(Object items) {
  auto node = std::make_shared<ObjectNode>();
  for (const auto& [key, item] : items) {
    node->weight = add_sizes(node->weight, add_sizes(item.weight(), key.size() + 8));
    node->depth = std::max(node->depth, item.depth() + 1);
  }
  node->items = std::move(items);
  data_ = std::shared_ptr<const ObjectNode>(std::move(node));
}

Value::Kind Value::kind() const {
  static constexpr std::array kinds{Kind::null, Kind::boolean, Kind::number, Kind::string, Kind::list, Kind::object};
  return kinds[data_.index()];
}

std::string_view Value::kind_name() const {
  static constexpr std::array<std::string_view, 6> names{"null", "bool", "number", "string", "tuple", "object"};
  return names[static_cast<std::size_t>(kind())];
}

bool Value::as_bool() const {
  check(is_bool(), "the value is a bool");
  return std::get<bool>(data_);
}

const std::string& Value::as_string() const {
  check(is_string(), "the value is a string");
  return std::get<std::string>(data_);
}

const Value::List& Value::as_list() const {
  check(is_list(), "the value is a list");
  return std::get<std::shared_ptr<const ListNode>>(data_)->items;
}

const Value::Object& Value::as_object() const {
  check(is_object(), "the value is an object");
  return std::get<std::shared_ptr<const ObjectNode>>(data_)->items;
}

const Number& Value::as_number() const {
  check(is_number(), "the value is a number");
  return std::get<Number>(data_);
}

double Value::as_double() const { return as_number().as_double(); }

std::optional<std::int64_t> Value::as_int() const { return as_number().as_int(); }

std::size_t Value::weight() const {
  switch (kind()) {
    case Kind::number:
      return as_number().weight();
    case Kind::string:
      return as_string().size() + 4;
    case Kind::list:
      return std::get<std::shared_ptr<const ListNode>>(data_)->weight;
    case Kind::object:
      return std::get<std::shared_ptr<const ObjectNode>>(data_)->weight;
    default:
      return 8;
  }
}

std::uint32_t Value::depth() const {
  if (is_list()) return std::get<std::shared_ptr<const ListNode>>(data_)->depth;
  if (is_object()) return std::get<std::shared_ptr<const ObjectNode>>(data_)->depth;
  return 0;
}

bool operator==(const Value& a, const Value& b) {
  if (a.data_.index() != b.data_.index()) return false;
  if (a.is_list()) return &a.as_list() == &b.as_list() || a.as_list() == b.as_list();
  if (a.is_object()) return &a.as_object() == &b.as_object() || a.as_object() == b.as_object();
  return a.data_ == b.data_;
}

bool operator<(const Value& a, const Value& b) {
  if (a.kind() != b.kind()) return a.kind() < b.kind();
  switch (a.kind()) {
    case Value::Kind::null:
      return false;
    case Value::Kind::boolean:
      return a.as_bool() < b.as_bool();
    case Value::Kind::string:
      return a.as_string() < b.as_string();
    case Value::Kind::list:
      return a.as_list() < b.as_list();
    case Value::Kind::object:
      return a.as_object() < b.as_object();
    case Value::Kind::number:
      break;
  }
  return a.as_number() < b.as_number();
}

std::string number_text(const Value& number) { return number.as_number().text(); }

std::optional<std::string> to_string(const Value& value) {
  if (value.is_string()) return value.as_string();
  if (value.is_bool()) return value.as_bool() ? "true" : "false";
  if (value.is_number()) return number_text(value);
  return std::nullopt;
}

std::optional<bool> to_bool(const Value& value) {
  if (value.is_bool()) return value.as_bool();
  if (!value.is_string()) return std::nullopt;
  const std::string& text = value.as_string();
  if (text == "true" || text == "1") return true;
  if (text == "false" || text == "0") return false;
  return std::nullopt;
}

std::optional<Value> to_number(const Value& value) {
  if (value.is_number()) return value;
  if (!value.is_string()) return std::nullopt;
  return parse_number(value.as_string());
}

std::optional<Value> parse_number(std::string_view text) {
  auto number = Number::parse(text);
  return number ? std::optional(Value(std::move(*number))) : std::nullopt;
}

}  // namespace core::hcl
