// "Describe once": a table of each type, made from its one BOOST_DESCRIBE, that everything generic walks.
//
// The tables are data, not templates: JSON, protobuf, equality, hashes, text, HCL decoding and generators
// are each one ordinary function over (Type, pointer). A new type costs the compiler one small table, and
// a new facility costs no type anything.
//
// Understood: bool, integers, double, std::string, Bytes, Duration, WallTime, base::Strong, described enums
// and structs, std::optional, std::vector and what is like one, std::map with text or integer keys, base::TextMap,
// std::variant and base::Variant of structs, std::shared_ptr<const T> (an immutable value that may be absent),
// boost::json::value, and classes with a static make_table().
#pragma once

#include <array>
#include <concepts>
#include <cstddef>
#include <cstdint>
#include <initializer_list>
#include <map>
#include <memory>
#include <new>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <type_traits>
#include <utility>
#include <variant>
#include <vector>

#include <boost/describe/enumerators.hpp>
#include <boost/describe/members.hpp>
#include <boost/json/value.hpp>

#include "core/base/strong.hpp"
#include "core/base/text_map.hpp"
#include "core/base/time.hpp"
#include "core/base/variant.hpp"

namespace core::describe {

/// Raw bytes: base64 in JSON, `bytes` in protobuf, where std::string is text.
struct Bytes {
  std::string data;
  friend auto operator<=>(const Bytes&, const Bytes&) = default;
};

enum class Kind : std::uint8_t {
  boolean,
  integer,      // signed, 1 to 8 bytes wide
  natural,      // unsigned, 1 to 8 bytes wide
  floating,     // double
  text,         // std::string
  bytes,        // Bytes
  duration,     // Duration
  wall_time,    // WallTime
  enumeration,  // a described enum
  structure,    // a described struct
  optional,     // std::optional
  shared,       // std::shared_ptr<const T>
  list,         // std::vector, and what is like one
  map,          // std::map, base::TextMap
  variant,      // std::variant of structs
  json,         // boost::json::value: free-form data
};

struct Type;
/// A table by way of a function, so that types may be described in any order.
using TypeRef = const Type& (*)();

/// How a field differs from the rule in JSON. The rule: words split at '_', each with a capital, initialisms
/// whole (`job_id` is JobID); empty lists, maps and bytes, absent optionals and times not set are null.
struct JsonRule {
  std::string_view field;
  std::string_view name = {};   // empty: the rule's spelling
  bool omit_empty = false;      // left out when zero, empty or absent
  bool empty_not_null = false;  // an empty list is [], an empty map {}
};
/// Specialise with `static constexpr std::array<JsonRule, N> rules` for a struct with exceptions.
template <class T>
struct JsonRules {
  static constexpr std::array<JsonRule, 0> rules{};
};

struct Field {
  std::string_view name;  // as in C++: snake_case
  std::string json_name;
  const Type* table;  // not null
  std::size_t offset;
  bool omit_empty = false;
  bool empty_not_null = false;

  const Type& type() const { return *table; }
  const void* in(const void* object) const { return static_cast<const char*>(object) + offset; }
  void* in(void* object) const { return static_cast<char*>(object) + offset; }
};

struct Enumerator {
  std::string name;  // '_' written '-': Nomad's spelling
  std::int64_t value;
};

/// The hooks of a list or shared value that may be stored as packed bytes. Its other functions work, but leave it
/// unpacked, so whatever walks many rows uses these.
struct Packing {
  bool (*is_packed)(const void*);  // a packed value is never empty
  /// Returns a temporary of the same type to read in its place, or null if reading it unpacks nothing.
  std::shared_ptr<const void> (*unpacked)(const void*);
  std::uint64_t (*hash)(const void*);
  std::string_view (*bytes)(const void*);          // empty if it is not packed
  void (*assign)(void*, std::string_view packed);  // for a decoder, which can produce the bytes without the value
  void (*unpack)(void*);                           // so that a decoder can merge more into the value
};

struct Type {
  Kind kind;
  std::string name;                          // of a structure or enumeration, without its namespace
  std::size_t size = 0;                      // sizeof
  std::vector<Field> fields = {};            // structure
  std::vector<Enumerator> enumerators = {};  // enumeration
  std::vector<TypeRef> alternatives = {};    // variant
  TypeRef element = nullptr;                 // optional, shared, list, map (its values)
  TypeRef key = nullptr;                     // map

  // list
  std::size_t (*list_size)(const void*) = nullptr;
  const void* (*list_at)(const void*, std::size_t) = nullptr;
  void* (*list_append)(void*) = nullptr;
  // map: `visit` is called with each key and value, in order; `map_at` makes the value if need be, and what it
  // returns is good until the map changes again
  std::size_t (*map_size)(const void*) = nullptr;
  void (*map_each)(const void*, void* context,
                   void (*visit)(void* context, const void* key, const void* value)) = nullptr;
  void* (*map_at)(void*, const void* key) = nullptr;
  void (*map_reserve)(void*, std::size_t entries) = nullptr;  // null where that saves nothing
  // optional and shared: null when absent
  const void* (*get)(const void*) = nullptr;
  void* (*emplace)(void*) = nullptr;
  // variant
  std::size_t (*index)(const void*) = nullptr;
  const void* (*alternative)(const void*) = nullptr;
  void* (*emplace_alternative)(void*, std::size_t) = nullptr;
  // back to the default value; null for enumerations, variants, and structures without a parse()
  void (*reset)(void*) = nullptr;
  // a structure with a text() of its own, and one that is read back from it by a static parse()
  std::string (*own_text)(const void*) = nullptr;
  bool (*own_parse)(std::string_view, void*) = nullptr;

  const Packing* packing = nullptr;
  void (*list_reserve)(void*, std::size_t items) = nullptr;  // only for lists of large items, which are slow to move

  const Field* field(std::string_view cpp_name) const;
};

/// If the value is packed, points `at` to an unpacked copy that lasts as long as the result.
inline std::shared_ptr<const void> unpack_for_reading(const Type& type, const void*& at) {
  if (type.packing == nullptr) return nullptr;
  std::shared_ptr<const void> copy = type.packing->unpacked(at);
  if (copy != nullptr) at = copy.get();
  return copy;
}

/// The JSON spelling of a C++ field name by the rule.
std::string json_name(std::string_view cpp_name);
/// "register_node" for "RegisterNode".
std::string snake_case(std::string_view type_name);
/// The enumerator's spelling with '-' for '_'.
std::string hyphened(std::string_view name);

template <class T>
const Type& type_of();

namespace detail {

// Each function template here is instantiated for hundreds of types. So they only collect constants and the few
// operations that need the type; the functions of type.cpp make the tables.

struct Member {
  const char* name;
  TypeRef type;
  std::ptrdiff_t offset;
};
struct NamedValue {
  const char* name;
  std::int64_t value;
};

/// A table that lasts as long as the process.
Type& new_type(Kind kind, std::size_t size);
/// `signature` is that of a function template with the type as its argument T.
Type& new_structure(const char* signature, std::size_t size, std::initializer_list<Member> members,
                    const JsonRule* rules, std::size_t rule_count);
Type& new_enumeration(const char* signature, std::size_t size, std::initializer_list<NamedValue> values);
Type& new_variant(std::size_t size, std::initializer_list<TypeRef> alternatives);

// std::vector, and what else holds its items side by side and is added to at its end.
template <class T>
concept List = requires(T& list, const T& held) {
  { list.emplace_back() } -> std::same_as<typename T::value_type&>;
  { held.data() } -> std::same_as<const typename T::value_type*>;
  { held.size() } -> std::same_as<std::size_t>;
};

template <class T>
void assign_default(void* at) {
  *static_cast<T*>(at) = T{};
}

template <class T>
constexpr Kind scalar_kind() {
  if constexpr (std::same_as<T, bool>) return Kind::boolean;
  if constexpr (std::same_as<T, double>) return Kind::floating;
  if constexpr (std::same_as<T, std::string>) return Kind::text;
  if constexpr (std::same_as<T, Bytes>) return Kind::bytes;
  if constexpr (std::same_as<T, Duration>) return Kind::duration;
  if constexpr (std::same_as<T, WallTime>) return Kind::wall_time;
  if constexpr (std::same_as<T, boost::json::value>) return Kind::json;
  if constexpr (base::is_strong<T>) {
    static_assert(sizeof(T) == sizeof(typename T::Representation));
    return std::is_signed_v<typename T::Representation> ? Kind::integer : Kind::natural;
  }
  return std::is_signed_v<T> ? Kind::integer : Kind::natural;
}

template <class T>
concept Scalar = std::is_integral_v<T> || base::is_strong<T> || std::same_as<T, double> ||
                 std::same_as<T, std::string> || std::same_as<T, Bytes> || std::same_as<T, Duration> ||
                 std::same_as<T, WallTime> || std::same_as<T, boost::json::value>;

template <class T>
struct ListOperations {
  static std::size_t size(const void* at) { return static_cast<const T*>(at)->size(); }
  static const void* item(const void* at, std::size_t i) { return static_cast<const T*>(at)->data() + i; }
  static void* append(void* at) { return &static_cast<T*>(at)->emplace_back(); }
  static void reset(void* at) {
    static_cast<T*>(at)->~T();
    ::new (at) T();
  }
};

template <class T>
const char* signature_with() {
  return __PRETTY_FUNCTION__;
}

template <class T, template <class...> class Descriptors, class... D>
Type& make_enumeration(Descriptors<D...>*) {
  return new_enumeration(signature_with<T>(), sizeof(T), {{D::name, static_cast<std::int64_t>(D::value)}...});
}

template <class T, class M>
M member_type(M T::*);

template <class T, template <class...> class Descriptors, class... D>
Type& make_structure(Descriptors<D...>*) {
  // A pointer to a data member is its offset (Itanium C++ ABI, 2.3.1).
  Type& type = new_structure(signature_with<T>(), sizeof(T),
                             {{D::name, &type_of<std::remove_cv_t<decltype(member_type(D::pointer))>>,
                               __builtin_bit_cast(std::ptrdiff_t, D::pointer)}...},
                             JsonRules<T>::rules.data(), JsonRules<T>::rules.size());
  if constexpr (requires(const T& value) {
                  { value.text() } -> std::same_as<std::string>;
                })
    type.own_text = [](const void* at) { return static_cast<const T*>(at)->text(); };
  if constexpr (requires(std::string_view text) {
                  { T::parse(text) } -> std::same_as<std::optional<T>>;
                }) {
    type.reset = &assign_default<T>;
    type.own_parse = [](std::string_view text, void* at) {
      std::optional<T> parsed = T::parse(text);
      if (parsed) *static_cast<T*>(at) = std::move(*parsed);
      return parsed.has_value();
    };
  }
  return type;
}

template <class T>
Type& make_type(T*) {
  if constexpr (std::is_enum_v<T>) {
    return make_enumeration<T>(static_cast<boost::describe::describe_enumerators<T>*>(nullptr));
  } else if constexpr (Scalar<T>) {
    Type& type = new_type(scalar_kind<T>(), sizeof(T));
    type.reset = &assign_default<T>;
    return type;
  } else if constexpr (List<T>) {
    Type& type = new_type(Kind::list, sizeof(T));
    type.element = &type_of<typename T::value_type>;
    type.list_size = &ListOperations<T>::size;
    type.list_at = &ListOperations<T>::item;
    type.list_append = &ListOperations<T>::append;
    type.reset = &ListOperations<T>::reset;
    if constexpr (requires { T::packing(); }) type.packing = T::packing();
    if constexpr (sizeof(typename T::value_type) >= 900 && requires(T& list) { list.reserve(1); })
      type.list_reserve = [](void* at, std::size_t items) { static_cast<T*>(at)->reserve(items); };
    return type;
  } else if constexpr (requires { T::make_table(); }) {
    return T::make_table();
  } else {
    return make_structure<T>(static_cast<boost::describe::describe_members<T, boost::describe::mod_public>*>(nullptr));
  }
}

template <class K, class V>
Type& make_type(std::map<K, V>*) {
  using T = std::map<K, V>;
  Type& type = new_type(Kind::map, sizeof(T));
  type.element = &type_of<V>;
  type.key = &type_of<K>;
  type.map_size = [](const void* at) { return static_cast<const T*>(at)->size(); };
  type.map_each = [](const void* at, void* context, void (*visit)(void*, const void*, const void*)) {
    for (const auto& entry : *static_cast<const T*>(at)) visit(context, &entry.first, &entry.second);
  };
  type.map_at = [](void* at, const void* key) -> void* { return &(*static_cast<T*>(at))[*static_cast<const K*>(key)]; };
  type.reset = [](void* at) { static_cast<T*>(at)->clear(); };
  return type;
}

Type& make_type(base::TextMap*);

template <class Item>
Type& make_type(std::optional<Item>*) {
  using T = std::optional<Item>;
  Type& type = new_type(Kind::optional, sizeof(T));
  type.element = &type_of<Item>;
  type.get = [](const void* at) -> const void* {
    const auto& held = *static_cast<const T*>(at);
    return held ? &*held : nullptr;
  };
  type.emplace = [](void* at) -> void* { return &static_cast<T*>(at)->emplace(); };
  type.reset = [](void* at) { static_cast<T*>(at)->reset(); };
  return type;
}

template <class Item>
Type& make_type(std::shared_ptr<const Item>*) {
  using T = std::shared_ptr<const Item>;
  Type& type = new_type(Kind::shared, sizeof(T));
  type.element = &type_of<Item>;
  type.get = [](const void* at) -> const void* { return static_cast<const T*>(at)->get(); };
  type.emplace = [](void* at) -> void* {
    auto made = std::make_shared<Item>();
    void* inside = made.get();
    *static_cast<T*>(at) = std::move(made);
    return inside;
  };
  type.reset = [](void* at) { static_cast<T*>(at)->reset(); };
  return type;
}

template <class... A>
Type& make_type(std::variant<A...>*) {
  using T = std::variant<A...>;
  Type& type = new_variant(sizeof(T), {&type_of<A>...});
  type.index = [](const void* at) { return static_cast<const T*>(at)->index(); };
  type.alternative = [](const void* at) -> const void* {
    return base::visit([](const auto& held) -> const void* { return &held; }, *static_cast<const T*>(at));
  };
  type.emplace_alternative = [](void* at, std::size_t index) -> void* {
    void* inside = nullptr;
    std::size_t i = 0;
    ((i++ == index ? static_cast<void>(inside = &static_cast<T*>(at)->template emplace<A>()) : void()), ...);
    return inside;
  };
  return type;
}

template <class... A>
Type& new_variant_of(std::size_t size, const base::Alternatives<A...>*) {
  return new_variant(size, {&type_of<A>...});
}

template <class Kinds, base::Copies copies>
Type& make_type(base::Variant<Kinds, copies>*) {
  using T = base::Variant<Kinds, copies>;
  Type& type = new_variant_of(sizeof(T), static_cast<const Kinds*>(nullptr));
  type.index = [](const void* at) { return static_cast<const T*>(at)->index(); };
  type.alternative = [](const void* at) { return static_cast<const T*>(at)->address(); };
  type.emplace_alternative = [](void* at, std::size_t index) { return static_cast<T*>(at)->emplace_default(index); };
  return type;
}

}  // namespace detail

/// The table of `T`.
template <class T>
const Type& type_of() {
  static const Type& type = detail::make_type(static_cast<T*>(nullptr));
  return type;
}

// The tables that most structs need are made once, in type.cpp.
extern template const Type& type_of<bool>();
extern template const Type& type_of<std::int32_t>();
extern template const Type& type_of<std::int64_t>();
extern template const Type& type_of<std::uint16_t>();
extern template const Type& type_of<std::uint32_t>();
extern template const Type& type_of<std::uint64_t>();
extern template const Type& type_of<double>();
extern template const Type& type_of<std::string>();
extern template const Type& type_of<Bytes>();
extern template const Type& type_of<Duration>();
extern template const Type& type_of<WallTime>();
extern template const Type& type_of<boost::json::value>();
extern template const Type& type_of<std::vector<std::string>>();
extern template const Type& type_of<std::map<std::string, std::string>>();
extern template const Type& type_of<base::TextMap>();
extern template const Type& type_of<std::optional<bool>>();
extern template const Type& type_of<std::optional<std::string>>();
extern template const Type& type_of<std::optional<Duration>>();

}  // namespace core::describe

namespace core {
using describe::Bytes;
}  // namespace core
