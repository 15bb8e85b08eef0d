#include "core/migration/go_struct.hpp"

#include <algorithm>
#include <array>
#include <cmath>
#include <cstdint>
#include <optional>
#include <string_view>

#include <fmt/format.h>
#include <boost/json/array.hpp>
#include <boost/json/object.hpp>

#include "core/base/check.hpp"
#include "core/describe/scalar.hpp"
#include "core/migration/releases.hpp"

namespace core::migration {
namespace {

namespace json = boost::json;
using describe::Kind;
using describe::Type;

constexpr std::int64_t nanoseconds_a_second = 1'000'000'000;
constexpr std::int64_t seconds_before_1970 = 62'135'596'800;  // seconds from Go's epoch (year 1) to the Unix epoch
constexpr std::size_t go_time_bytes = 15;   // Go's binary time format: version, seconds, nanoseconds and zone offset
constexpr std::size_t map_node_bytes = 64;  // estimated size of a map entry and its key
// Nomad stores the times of these types as integers.
constexpr std::array<std::string_view, 3> with_plain_times{"RootKey", "ScalingEvent", "Variable"};

std::uint64_t big_endian_of(std::string_view bytes) {
  std::uint64_t out = 0;
  for (const char byte : bytes) out = out << 8 | static_cast<std::uint8_t>(byte);
  return out;
}

void append_big_endian(std::string& out, std::uint64_t value, int width) {
  while (width-- > 0) out += static_cast<char>(value >> 8 * width);
}

// Decodes a time from nanoseconds or from Go's binary format, whose version 2 has an extra byte for the zone offset.
// Times before 1970 become unset, and times after the year 2200 are clamped.
std::optional<WallTime> time_of(const json::value& tree) {
  constexpr std::int64_t latest = 7'258'118'400;
  if (tree.is_int64())
    return tree.get_int64() > 0 ? WallTime{std::min(tree.get_int64(), latest * nanoseconds_a_second)} : WallTime{};
  if (!tree.is_string()) return std::nullopt;
  const std::string_view bytes = tree.get_string();
  if (bytes.size() < go_time_bytes || (bytes[0] != 1 && bytes[0] != 2)) return std::nullopt;
  const auto seconds = static_cast<std::int64_t>(big_endian_of(bytes.substr(1, 8)));
  if (seconds < seconds_before_1970) return WallTime{};
  return WallTime{std::min(seconds - seconds_before_1970, latest) * nanoseconds_a_second +
                  static_cast<std::int64_t>(big_endian_of(bytes.substr(9, 4)))};
}

json::string go_time(WallTime time) {
  const bool is_set = time.unix_ns >= 0;
  std::string out = "\x01";
  append_big_endian(out, is_set ? time.unix_ns / nanoseconds_a_second + seconds_before_1970 : 0, 8);
  append_big_endian(out, is_set ? time.unix_ns % nanoseconds_a_second : 0, 4);
  return json::string(out + "\xff\xff");  // a zone offset of -1 means UTC
}

void for_each_child(json::value& tree, void (*visit)(json::value&)) {
  if (auto* const items = tree.if_array())
    for (json::value& item : *items) visit(item);
  if (auto* const members = tree.if_object())
    for (auto& member : *members) visit(member.value());
}

void make_whole_numbers_integers(json::value& tree) {
  constexpr double limit = 0x1p63;
  if (tree.is_double() && std::abs(tree.get_double()) < limit && std::trunc(tree.get_double()) == tree.get_double())
    tree = static_cast<std::int64_t>(tree.get_double());
  for_each_child(tree, make_whole_numbers_integers);
}

void make_numbers_floats(json::value& tree) {
  if (tree.is_number()) tree = tree.to_number<double>();
  for_each_child(tree, make_numbers_floats);
}

// Converts the numbers under each `Config` key of a service's `connect` block to floats. We store the whole block as
// free-form JSON, but in Nomad only the `Config` members are free-form.
void make_config_numbers_floats(json::value& tree) {
  if (auto* const config = tree.is_object() ? tree.get_object().if_contains("Config") : nullptr)
    make_numbers_floats(*config);
  for_each_child(tree, make_config_numbers_floats);
}

// Returns the heap size of a copy of a string or free-form value.
std::size_t heap_bytes_of(const json::value& tree) {
  std::size_t out = tree.is_string() ? tree.get_string().size() : 0;
  if (const auto* const items = tree.if_array())
    for (const json::value& item : *items) out += sizeof item + heap_bytes_of(item);
  if (const auto* const members = tree.if_object())
    for (const auto& member : *members) out += map_node_bytes + member.key().size() + heap_bytes_of(member.value());
  return out;
}

class GoReader {
 public:
  explicit GoReader(GoReading& reading) : reading_(reading) {}

  /// Returns false and sets `error` on failure.
  bool read(const Type& type, const json::value& tree, void* at) {
    if (tree.is_null()) return true;
    switch (type.kind) {
      case Kind::structure:
        return read_struct(type, tree, at);
      case Kind::optional:
      case Kind::shared:
        return spend(type.element()) && read(type.element(), tree, type.emplace(at));
      case Kind::list:
        return read_list(type, tree, at);
      case Kind::map:
        return read_map(type, tree, at);
      default:
        return spend(heap_bytes_of(tree)) &&
               (read_scalar(type, tree, at) || refuse("the value has the wrong type or is out of range"));
    }
  }

  std::string path;
  std::string error;

 private:
  bool refuse(std::string_view why) {
    error = why;
    return false;
  }

  bool spend(std::size_t bytes) { return reading_.spend(bytes) || refuse(too_much_memory); }
  bool spend(const Type& made) { return spend(made.size); }

  bool read_struct(const Type& type, const json::value& tree, void* at) {
    if (!tree.is_object()) return refuse("expected a map");
    for (const auto& member : tree.get_object()) {
      const std::string_view key = member.key();
      const auto field = std::ranges::find(type.fields, key, &describe::Field::json_name);
      if (field == type.fields.end()) {
        if (migration::is_set(member.value()) && !is_dispensable_field(type.name, key))
          reading_.unknown.insert(fmt::format("{}.{}", type.name, key.substr(0, 64)));
      } else if (!read(field->type(), member.value(), field->in(at))) {
        path = path.empty() ? std::string(key) : fmt::format("{}.{}", key, path);
        return false;
      }
    }
    return true;
  }

  bool read_list(const Type& type, const json::value& tree, void* at) {
    if (!tree.is_array()) return refuse("expected a list");
    return std::ranges::all_of(tree.get_array(), [&](const json::value& item) {
      return item.is_null() || (spend(type.element()) && read(type.element(), item, type.list_append(at)));
    });
  }

  bool read_map(const Type& type, const json::value& tree, void* at) {
    check(type.key().kind == Kind::text, "maps in state rows have string keys");
    if (!tree.is_object()) return refuse("expected a map");
    return std::ranges::all_of(tree.get_object(), [&](const auto& member) {
      const std::string key(member.key());
      return spend(map_node_bytes + key.size()) && spend(type.element()) &&
             read(type.element(), member.value(), type.map_at(at, &key));
    });
  }

  static bool read_enumerator(const Type& type, const json::value& tree, void* at) {
    if (!tree.is_string()) return false;
    const auto found =
        std::ranges::find(type.enumerators, std::string_view(tree.get_string()), &describe::Enumerator::name);
    return found != type.enumerators.end() ? describe::write_integer(type, at, found->value)
                                           : tree.get_string().empty();
  }

  static bool read_scalar(const Type& type, const json::value& tree, void* at) {
    switch (type.kind) {
      case Kind::boolean:
        if (tree.is_bool()) *static_cast<bool*>(at) = tree.get_bool();
        return tree.is_bool();
      case Kind::integer:
        return tree.is_int64() && describe::write_integer(type, at, tree.get_int64());
      case Kind::natural:
        if (tree.is_uint64()) return describe::write_natural(type, at, tree.get_uint64());
        return tree.is_int64() && tree.get_int64() >= 0 && describe::write_natural(type, at, tree.get_int64());
      case Kind::floating:
        if (tree.is_number()) *static_cast<double*>(at) = tree.to_number<double>();
        return tree.is_number();
      case Kind::duration:
        if (tree.is_int64()) *static_cast<Duration*>(at) = Duration(tree.get_int64());
        return tree.is_int64();
      case Kind::text:
        if (tree.is_string()) *static_cast<std::string*>(at) = tree.get_string();
        return tree.is_string();
      case Kind::bytes:
        if (tree.is_string()) static_cast<Bytes*>(at)->data = tree.get_string();
        return tree.is_string();
      case Kind::wall_time: {
        const auto time = time_of(tree);
        if (time) *static_cast<WallTime*>(at) = *time;
        return time.has_value();
      }
      case Kind::enumeration:
        return read_enumerator(type, tree, at);
      case Kind::json:
        make_whole_numbers_integers(*static_cast<json::value*>(at) = tree);
        return true;
      default:
        return false;
    }
  }

  GoReading& reading_;
};

json::value write_field(const Type& owner, const describe::Field& field, const void* at) {
  if (field.type().kind == Kind::wall_time && std::ranges::count(with_plain_times, owner.name) > 0)
    return std::max<std::int64_t>(static_cast<const WallTime*>(at)->unix_ns, 0);
  if (field.name == "connect") {
    json::value connect = *static_cast<const json::value*>(at);
    make_config_numbers_floats(connect);
    return connect;
  }
  json::value out = write_go(field.type(), at);
  // Nomad distinguishes nil from empty when it compares jobs, and its parser sets these fields to empty.
  if (out.is_null() && owner.name == "ChangeScript" && field.name == "args") out.emplace_array();
  if (out.is_null() && owner.name == "PeriodicConfig" && field.name == "specs") out.emplace_array();
  return out;
}

json::value write_container(const Type& type, const void* at) {
  json::value out;
  if (type.kind == Kind::structure) {
    json::object& members = out.emplace_object();
    for (const describe::Field& field : type.fields) members[field.json_name] = write_field(type, field, field.in(at));
  } else if (type.kind == Kind::list && type.list_size(at) > 0) {
    json::array& items = out.emplace_array();
    for (std::size_t i = 0; i < type.list_size(at); ++i) items.push_back(write_go(type.element(), type.list_at(at, i)));
  } else if (type.kind == Kind::map && type.map_size(at) > 0) {
    using Into = std::pair<const Type&, json::object&>;
    Into into{type.element(), out.emplace_object()};
    type.map_each(at, &into, [](void* context, const void* key, const void* value) {
      const auto& [element, members] = *static_cast<Into*>(context);
      members[*static_cast<const std::string*>(key)] = write_go(element, value);
    });
  }
  return out;
}

}  // namespace

std::expected<void, std::string> read_go(const Type& type, const json::value& tree, void* at, GoReading& reading) {
  GoReader reader(reading);
  if (reader.read(type, tree, at)) return {};
  return std::unexpected(reader.path.empty() ? reader.error : reader.path + ": " + reader.error);
}

json::value write_go(const Type& type, const void* at) {
  switch (type.kind) {
    case Kind::boolean:
      return *static_cast<const bool*>(at);
    case Kind::integer:
      return describe::read_integer(type, at);
    case Kind::natural:
      return describe::read_natural(type, at);
    case Kind::floating:
      return *static_cast<const double*>(at);
    case Kind::duration:
      return static_cast<const Duration*>(at)->count();
    case Kind::text:
      return json::string(*static_cast<const std::string*>(at));
    case Kind::bytes: {
      const std::string& bytes = static_cast<const Bytes*>(at)->data;
      return bytes.empty() ? json::value() : json::value(json::string(bytes));
    }
    case Kind::wall_time:
      return go_time(*static_cast<const WallTime*>(at));
    case Kind::enumeration: {
      const auto found =
          std::ranges::find(type.enumerators, describe::read_integer(type, at), &describe::Enumerator::value);
      return json::string(found != type.enumerators.end() ? found->name : "");
    }
    case Kind::json: {
      json::value out = *static_cast<const json::value*>(at);
      make_numbers_floats(out);
      return out;
    }
    case Kind::optional:
    case Kind::shared:
      return type.get(at) != nullptr ? write_go(type.element(), type.get(at)) : json::value();
    default:
      return write_container(type, at);
  }
}

}  // namespace core::migration
