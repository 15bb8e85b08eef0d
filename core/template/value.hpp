// Template values. Go's types are modelled as far as templates can observe them: in error messages, in the values of
// missing map keys, and in function signatures.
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

/// A Go type. Each type is a static constant that is identified by its address. Use assignable() to check whether two
/// types are compatible.
struct Type {
  enum class Kind : std::uint8_t { any, boolean, integer, natural, real, text, list, map, record, channel, scratch };
  Kind kind = Kind::any;
  std::string_view name;
  const Type* element = nullptr;  // type of a list's elements or a map's values
  const Type* key = nullptr;      // type of a map's keys
};

namespace types {
inline constexpr Type any{Type::Kind::any, "interface {}"};
// Used only for the parameters of Go's built-in template functions.
inline constexpr Type reflected{Type::Kind::any, "reflect.Value"};
inline constexpr Type boolean{Type::Kind::boolean, "bool"};
inline constexpr Type integer{Type::Kind::integer, "int"};
inline constexpr Type int64{Type::Kind::integer, "int64"};
inline constexpr Type uint8{Type::Kind::natural, "uint8"};
inline constexpr Type uint64{Type::Kind::natural, "uint64"};
inline constexpr Type float64{Type::Kind::real, "float64"};
inline constexpr Type text{Type::Kind::text, "string"};
/// A JSON number with its original digits. It behaves as a string, but is encoded as a number.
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

/// A template value. Copying is cheap because large contents are shared. Lists and strings are immutable. Maps are
/// mutable references, as in Go.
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
  /// Returns a nil list, map or record pointer of the given type. It is empty and is encoded as JSON null. is_nil() is
  /// true only for a record pointer.
  static Value nil_of(const Type& type);
  static Value of_texts(const std::vector<std::string>& texts);
  static Value scratch();

  bool is_nil() const { return type_ == nullptr; }
  bool is_typed_nil() const { return typed_nil_; }
  Type::Kind kind() const { return type_ ? type_->kind : Type::Kind::any; }
  /// nil has the type `any`.
  const Type& type() const { return type_ ? *type_ : types::any; }

  // Each accessor requires a value of the matching kind.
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

  /// Whether the value came from an untyped container. Go then reports its type as `interface {}`, and rejects field
  /// access if it is nil. The flag is cleared at the end of a pipeline.
  bool is_boxed() const { return boxed_; }
  Value boxed(bool is = true) const {
    Value out = *this;
    out.boxed_ = is;
    return out;
  }

  /// Moves the container's elements to `out` if this is the last reference to it.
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

// Containers are destroyed iteratively, because a template can nest them deeply enough to overflow the stack.
struct List {
  std::vector<Value> elements;
  explicit List(std::vector<Value> from) : elements(std::move(from)) {}
  List(const List&) = delete;
  List& operator=(const List&) = delete;
  ~List();
};

struct Map {
  std::map<Value, Value, KeyOrder> entries;
  /// The map's methods, by name.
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

/// A Go struct, such as a service or a variable.
struct Record {
  std::vector<std::pair<std::string, Value>> fields{};
  /// The printed form. If unset, the fields are printed in braces.
  std::optional<std::string> printed{};
  std::vector<std::pair<std::string, Value>> methods{};
  /// Maps field names to different names for JSON encoding. An empty JSON name omits the field.
  std::vector<std::pair<std::string, std::string>> json_names{};

  const Value* find(std::string_view field) const;
};

/// The result of `loop`: a sequence of numbers that can be consumed once.
struct Counter {
  std::int64_t next = 0;
  std::int64_t end = 0;
};

/// Maximum nesting depth for code that traverses maps and lists recursively.
inline constexpr std::size_t max_value_depth = 300;

/// Whether type `from` is assignable to type `to` without a conversion.
bool assignable(const Type& from, const Type& to);
/// The truth value for `if`: everything is true except nil, false, 0 and empty values.
bool truth(const Value& value);
/// Returns the number of elements or bytes, or nullopt if the value has no length.
std::optional<std::size_t> length(const Value& value);
/// reaches() returns whether `value` is or contains the map `inner`. It also returns true if the search visits more
/// than `budget` values. This constant is the default budget.
inline constexpr std::size_t max_looked_at = 100'000;
bool reaches(const Value& value, const Value& inner, std::size_t budget = max_looked_at);

}  // namespace core::templates
