// The values that templates work on, with as much of Go's types as their authors can see: in messages, in what a
// missing key of a map gives, and in which functions take what.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <variant>
#include <vector>

namespace core::templates {

/// A type of Go's. Types are constants that live as long as the program; they are compared by address and element.
struct Type {
  enum class Kind : std::uint8_t { any, boolean, integer, natural, real, text, list, map, record, channel, scratch };
  Kind kind = Kind::any;
  std::string_view name;
  const Type* element = nullptr;  // of a list's elements or a map's values
  const Type* key = nullptr;      // of a map
};

namespace types {
inline constexpr Type any{Type::Kind::any, "interface {}"};
inline constexpr Type reflected{Type::Kind::any, "reflect.Value"};  // parameters of Go's own functions only
inline constexpr Type boolean{Type::Kind::boolean, "bool"};
inline constexpr Type integer{Type::Kind::integer, "int"};
inline constexpr Type int64{Type::Kind::integer, "int64"};
inline constexpr Type uint8{Type::Kind::natural, "uint8"};
inline constexpr Type uint64{Type::Kind::natural, "uint64"};
inline constexpr Type float64{Type::Kind::real, "float64"};
inline constexpr Type text{Type::Kind::text, "string"};
/// A number of JSON's with its digits as written. It is a text, but to encoders a number.
inline constexpr Type json_number{Type::Kind::text, "json.Number"};
inline constexpr Type list{Type::Kind::list, "[]interface {}", &any};
inline constexpr Type texts{Type::Kind::list, "[]string", &text};
inline constexpr Type integers{Type::Kind::list, "[]int", &integer};
inline constexpr Type map{Type::Kind::map, "map[string]interface {}", &any, &text};
inline constexpr Type text_map{Type::Kind::map, "map[string]string", &text, &text};
inline constexpr Type any_map{Type::Kind::map, "map[interface {}]interface {}", &any, &any};
inline constexpr Type counter{Type::Kind::channel, "<-chan int64", &int64};
inline constexpr Type scratch{Type::Kind::scratch, "*template.Scratch"};
}  // namespace types

struct List;
struct Map;
struct Record;
struct Counter;

/// One value. Copying is cheap: what is large is shared. Lists and texts never change; a map does when a template sets
/// one of its keys, and all who hold it see that, as in Go.
class Value {
 public:
  Value() = default;  // nil
  explicit Value(bool value) : type_(&types::boolean), held_(value) {}
  explicit Value(std::int64_t value, const Type& type = types::integer) : type_(&type), held_(value) {}
  explicit Value(std::uint64_t value, const Type& type = types::uint64) : type_(&type), held_(value) {}
  explicit Value(double value) : type_(&types::float64), held_(value) {}
  explicit Value(std::string value, const Type& type = types::text);
  explicit Value(std::string_view value) : Value(std::string(value)) {}
  explicit Value(const char* value) : Value(std::string(value)) {}
  Value(const Type& type, std::vector<Value> elements);
  Value(const Type& type, Map entries);
  Value(const Type& type, Record fields);
  explicit Value(Counter numbers);

  /// The zero value of a type: nil, false, 0, "", an empty list or map.
  static Value zero(const Type& type);
  /// Go's nil of a list, a map or a pointer to a record. It is empty, and null in JSON; the pointer is also is_nil().
  static Value nil_of(const Type& type);
  static Value of_texts(const std::vector<std::string>& texts);
  static Value scratch();

  bool is_nil() const { return type_ == nullptr; }
  bool is_typed_nil() const { return typed_nil_; }
  Type::Kind kind() const { return type_ ? type_->kind : Type::Kind::any; }
  /// nil has the type `any`.
  const Type& type() const { return type_ ? *type_ : types::any; }

  // Each is for values of its kind alone.
  bool boolean() const { return std::get<bool>(held_); }
  std::int64_t integer() const { return std::get<std::int64_t>(held_); }
  std::uint64_t natural() const { return std::get<std::uint64_t>(held_); }
  double real() const { return std::get<double>(held_); }
  const std::string& text() const { return *std::get<std::shared_ptr<const std::string>>(held_); }
  const std::vector<Value>& list() const;
  Map& map() const;
  const Record& record() const;
  Counter& counter() const { return *std::get<std::shared_ptr<Counter>>(held_); }

  bool is_text() const { return kind() == Type::Kind::text; }
  bool is_list() const { return kind() == Type::Kind::list; }
  bool is_map() const { return kind() == Type::Kind::map; }

  /// Whether it was taken out of a container of anything: Go then names its type `interface {}`, and refuses to look
  /// into such a nil. The end of a pipeline forgets it.
  bool is_boxed() const { return boxed_; }
  Value boxed(bool is = true) const {
    Value out = *this;
    out.boxed_ = is;
    return out;
  }

  /// Moves the elements of a container that nobody else holds to `out`.
  void release_into(std::vector<Value>& out);

 private:
  const Type* type_ = nullptr;
  bool boxed_ = false;
  bool typed_nil_ = false;
  std::variant<std::monostate, bool, std::int64_t, std::uint64_t, double, std::shared_ptr<const std::string>,
               std::shared_ptr<List>, std::shared_ptr<Map>, std::shared_ptr<Record>, std::shared_ptr<Counter>>
      held_;
};

/// The order in which Go prints and ranges over keys: by kind, then by value.
struct KeyOrder {
  using is_transparent = void;
  bool operator()(const Value& left, const Value& right) const;
  bool operator()(const Value& left, std::string_view right) const;
  bool operator()(std::string_view left, const Value& right) const;
};

// The containers let go of what they hold in a loop: a template may nest them deeper than the stack goes.
struct List {
  std::vector<Value> elements;
  explicit List(std::vector<Value> from) : elements(std::move(from)) {}
  List(const List&) = delete;
  List& operator=(const List&) = delete;
  ~List();
};

struct Map {
  std::map<Value, Value, KeyOrder> entries;
  /// What can be asked of it besides its keys, by name.
  std::vector<std::pair<std::string, Value>> methods;

  Map() = default;
  Map(Map&&) = default;
  Map(const Map&) = default;
  Map& operator=(Map&&) = default;
  Map& operator=(const Map&) = default;
  ~Map();

  const Value* find(std::string_view key) const;
  void set(std::string_view key, Value value) { entries.insert_or_assign(Value(key), std::move(value)); }
};

/// A struct of Go's: what services and variables are.
struct Record {
  std::vector<std::pair<std::string, Value>> fields{};
  /// What it prints as; else its fields in braces.
  std::optional<std::string> printed{};
  std::vector<std::pair<std::string, Value>> methods{};
  /// Fields that have another name in JSON; an empty one leaves the field out.
  std::vector<std::pair<std::string, std::string>> json_names{};

  const Value* find(std::string_view field) const;
};

/// What `loop` gives: numbers that are handed out once.
struct Counter {
  std::int64_t next = 0;
  std::int64_t end = 0;
};

/// Maps and lists within each other, for what walks them by calling itself.
inline constexpr std::size_t max_value_depth = 300;

/// Whether a value of type `from` may be given where `to` is wanted, without a conversion.
bool assignable(const Type& from, const Type& to);
/// What `if` goes by: everything but nil, false, 0 and what is empty.
bool truth(const Value& value);
/// How many elements or bytes; nothing for what has no length.
std::optional<std::size_t> length(const Value& value);
/// Whether `inner`, a map, can be reached from `value`. Looks at no more than `budget` values, and says yes beyond.
inline constexpr std::size_t max_looked_at = 100'000;
bool reaches(const Value& value, const Value& inner, std::size_t budget = max_looked_at);

}  // namespace core::templates
