#include "core/drivers/config.hpp"

#include <charconv>
#include <cmath>
#include <optional>

#include <fmt/format.h>
#include <boost/json/array.hpp>
#include <boost/json/object.hpp>

#include "core/describe/json.hpp"

namespace core::drivers {
namespace {

namespace json = boost::json;
using describe::Kind;
using describe::Type;

constexpr std::string_view prefix = "failed to parse config: ";

std::optional<std::string> text_of(const json::value& value) {
  if (const auto* text = value.if_string()) return std::string(*text);
  if (const auto* number = value.if_int64()) return std::to_string(*number);
  if (const auto* number = value.if_uint64()) return std::to_string(*number);
  if (const auto* number = value.if_double()) return fmt::format("{}", *number);
  if (const auto* flag = value.if_bool()) return *flag ? "true" : "false";
  return {};
}

json::value boolean_of(const json::value& value) {
  const auto* text = value.if_string();
  const std::optional<bool> said = text == nullptr ? std::nullopt : parse_bool(*text);
  return said ? json::value(*said) : value;
}

json::value number_of(const json::value& value) {
  // HCL does not distinguish integers from floats, so accept 3.0 as the integer 3.
  if (const auto* real = value.if_double(); real != nullptr && std::trunc(*real) == *real && std::abs(*real) < 1e15)
    return static_cast<std::int64_t>(*real);
  const auto* text = value.if_string();
  if (text == nullptr) return value;
  std::int64_t whole = 0;
  const auto read = std::from_chars(text->data(), text->data() + text->size(), whole);
  return read.ec == std::errc{} && read.ptr == text->data() + text->size() && !text->empty() ? json::value(whole)
                                                                                             : value;
}

std::string wanted(const Type& type) {
  switch (type.kind) {
    case Kind::boolean:
      return "a bool is required";
    case Kind::integer:
    case Kind::natural:
    case Kind::floating:
      return "a number is required";
    case Kind::text:
    case Kind::enumeration:
      return "a string is required";
    case Kind::duration:
      return "a duration is required, such as \"5m\"";
    case Kind::list:
      return type.element().kind == Kind::text ? "list of string required" : "a list is required";
    case Kind::map:
      return "a map is required";
    default:
      return "an object is required";
  }
}

// Decodes JSON into the value that `at` points to. If `at` is null, the input is only validated.
class Reader {
 public:
  std::expected<void, std::string> read_struct(const Type& type, const json::object& object, void* at,
                                               const std::string& path) {
    for (const auto& [key, value] : object) {
      const describe::Field* const field = find(type, key);
      if (field == nullptr)
        return std::unexpected(fmt::format("{}Invalid label: No argument or block type is named \"{}{}\".", prefix,
                                           path, std::string_view(key)));
      if (value.is_null()) continue;
      void* const member = at == nullptr ? nullptr : field->in(at);
      if (auto read = this->read(field->type(), value, member, path + std::string(key)); !read) return read;
    }
    return {};
  }

 private:
  // A field named after a C++ keyword has a trailing '_' ("default_"), which the key omits.
  static const describe::Field* find(const Type& type, std::string_view key) {
    for (const describe::Field& field : type.fields) {
      std::string_view name = field.name;
      if (name.ends_with('_')) name.remove_suffix(1);
      if (name == key) return &field;
    }
    return nullptr;
  }

  static std::unexpected<std::string> refuse(const Type& type, const std::string& path) {
    return std::unexpected(fmt::format("{}Incorrect attribute value type: {}: {}", prefix, path, wanted(type)));
  }

  std::expected<void, std::string> read(const Type& type, const json::value& value, void* at, const std::string& path) {
    switch (type.kind) {
      case Kind::optional:
        return read(type.element(), value, at == nullptr ? nullptr : type.emplace(at), path);
      case Kind::structure:
        return read_block(type, value, at, path);
      case Kind::list:
        return read_list(type, value, at, path);
      case Kind::map:
        return read_map(type, value, at, path);
      default:
        return read_plain(type, value, at, path);
    }
  }

  static std::expected<void, std::string> read_plain(const Type& type, const json::value& value, void* at,
                                                     const std::string& path) {
    json::value fitting = value;
    if (type.kind == Kind::text) {
      const auto text = text_of(value);
      if (!text) return refuse(type, path);
      fitting = *text;
    } else if (type.kind == Kind::boolean) {
      fitting = boolean_of(value);
    } else if (type.kind == Kind::integer || type.kind == Kind::natural) {
      fitting = number_of(value);
    }
    std::uint64_t unused = 0;  // scratch space for the decoded value when only validating
    if (at == nullptr &&
        (type.size > sizeof unused || (value.is_string() && std::string_view(value.get_string()).contains("${"))))
      return {};
    if (!describe::from_json(type, fitting, at == nullptr ? &unused : at)) return refuse(type, path);
    return {};
  }

  std::expected<void, std::string> read_block(const Type& type, const json::value& value, void* at,
                                              const std::string& path) {
    const json::value* inside = &value;
    if (const auto* list = value.if_array()) {
      if (list->empty()) return {};
      if (list->size() > 1) return std::unexpected(fmt::format("{}{}: only one such block is allowed", prefix, path));
      inside = &list->front();
    }
    const auto* object = inside->if_object();
    return object == nullptr ? refuse(type, path) : read_struct(type, *object, at, path + '.');
  }

  std::expected<void, std::string> read_list(const Type& type, const json::value& value, void* at,
                                             const std::string& path) {
    const auto* list = value.if_array();
    // A single block is accepted as a list of one, but a single string is not.
    if (list == nullptr && !value.is_object()) return refuse(type, path);
    const std::size_t count = list == nullptr ? 1 : list->size();
    for (std::size_t i = 0; i < count; ++i) {
      const json::value& item = list == nullptr ? value : (*list)[i];
      void* const added = at == nullptr ? nullptr : type.list_append(at);
      if (auto read = this->read(type.element(), item, added, fmt::format("{}[{}]", path, i)); !read)
        return type.element().kind == Kind::text ? refuse(type, path) : read;
    }
    return {};
  }

  std::expected<void, std::string> read_map(const Type& type, const json::value& value, void* at,
                                            const std::string& path) {
    if (const auto* list = value.if_array()) {
      for (const json::value& item : *list) {
        if (!item.is_object()) return refuse(type, path);
        if (auto read = read_map(type, item, at, path); !read) return read;
      }
      return {};
    }
    const auto* object = value.if_object();
    if (object == nullptr) return refuse(type, path);
    for (const auto& [key, item] : *object) {
      const std::string name(key);
      void* const entry = at == nullptr ? nullptr : type.map_at(at, &name);
      if (auto read = this->read(type.element(), item, entry, path + '.' + name); !read) return read;
    }
    return {};
  }
};

}  // namespace

std::expected<void, std::string> read_config(const Type& type, const json::value& config, void* at) {
  if (config.is_null()) return {};
  const auto* object = config.if_object();
  if (object == nullptr) return std::unexpected(fmt::format("{}an object is required", prefix));
  return Reader{}.read_struct(type, *object, at, "");
}

std::expected<void, std::string> check_config(const Type& type, const json::value& config) {
  return read_config(type, config, nullptr);
}

std::optional<bool> parse_bool(std::string_view text) {
  for (const std::string_view yes : {"1", "t", "T", "true", "TRUE", "True"})
    if (text == yes) return true;
  for (const std::string_view no : {"0", "f", "F", "false", "FALSE", "False"})
    if (text == no) return false;
  return std::nullopt;
}

// Each literal part between two stars is matched at its first occurrence, so no backtracking is needed.
bool matches_glob(std::string_view pattern, std::string_view text) {
  std::size_t star = pattern.find('*');
  if (star == std::string_view::npos) return pattern == text;
  if (!text.starts_with(pattern.substr(0, star))) return false;
  text.remove_prefix(star);
  pattern.remove_prefix(star + 1);
  while ((star = pattern.find('*')) != std::string_view::npos) {
    const std::size_t found = text.find(pattern.substr(0, star));
    if (found == std::string_view::npos) return false;
    text.remove_prefix(found + star);
    pattern.remove_prefix(star + 1);
  }
  return text.ends_with(pattern);
}

std::string missing_argument(std::string_view key) {
  return fmt::format("{}Missing required argument: The argument \"{}\" is required, but no definition was found.",
                     prefix, key);
}

}  // namespace core::drivers
