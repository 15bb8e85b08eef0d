#include "simulator/rules/api/values.hpp"

#include <algorithm>
#include <charconv>

#include <fmt/format.h>
#include <boost/json/parse.hpp>
#include <boost/json/serialize.hpp>

#include "core/base/text.hpp"

namespace simulator::api_model {
namespace {

const json::value& child_of(const json::value& value, std::string_view name) {
  static const json::value missing;
  const json::value* found = nullptr;
  if (value.is_object()) found = value.get_object().if_contains(name);
  if (value.is_array() && name.find_first_not_of("0123456789") == std::string_view::npos)
    found = value.get_array().if_contains(number_in(name));
  return found != nullptr ? *found : missing;
}

std::size_t size_of(const json::value& value) {
  if (value.is_object()) return value.get_object().size();
  if (value.is_array()) return value.get_array().size();
  if (value.is_string()) return value.get_string().size();
  return value.is_null() ? 0 : 1;
}

std::string both_values(const json::value& pattern, const json::value& found) {
  return fmt::format(" is {:.400}, expected {:.400}", json::serialize(found), json::serialize(pattern));
}

}  // namespace

json::value parsed(std::string_view text) {
  boost::system::error_code error;
  return json::parse(text, error);
}

const json::value& at(const json::value& value, std::string_view path) {
  const json::value* found = &value;
  while (!path.empty()) {
    const std::size_t dot = path.find('.');
    found = &child_of(*found, path.substr(0, dot));
    path.remove_prefix(dot == std::string_view::npos ? path.size() : dot + 1);
  }
  return *found;
}

std::string text_at(const json::value& value, std::string_view path) {
  const json::string* const text = at(value, path).if_string();
  return text != nullptr ? std::string(*text) : "";
}

std::uint64_t number_at(const json::value& value, std::string_view path) {
  const json::value& found = at(value, path);
  if (found.is_int64()) return static_cast<std::uint64_t>(found.get_int64());
  return found.is_uint64() ? found.get_uint64() : 0;
}

const json::array& items_at(const json::value& value, std::string_view path) {
  static const json::array none;
  const json::array* const items = at(value, path).if_array();
  return items != nullptr ? *items : none;
}

json::object only(const json::value& value, std::string_view names) {
  json::object out;
  for (const std::string_view name : split(names, ' ')) out[name] = at(value, name);
  return out;
}

json::array ordered_like(const json::value& found, json::array patterns) {
  json::value* next = patterns.begin();
  for (const json::value& item : items_at(found, "")) {
    json::value* const match =
        std::find_if(next, patterns.end(), [&](const json::value& one) { return difference(one, item).empty(); });
    if (match != patterns.end()) std::rotate(next, match, match + 1);
    if (next != patterns.end()) ++next;
  }
  return patterns;
}

// NOLINTNEXTLINE(performance-unnecessary-value-param): the signature is released
std::string lower_case(std::string text) { return core::base::lower_case(text); }

std::uint64_t number_in(std::string_view text) {
  std::uint64_t out = 0;
  std::from_chars(text.data(), text.data() + text.size(), out);
  return out;
}

std::vector<std::string_view> split(std::string_view text, char separator) {
  std::vector<std::string_view> out;
  while (!text.empty()) {
    out.push_back(text.substr(0, text.find(separator)));
    text.remove_prefix(std::min(text.size(), out.back().size() + 1));
  }
  return out;
}

bool has_word(std::string_view words, std::string_view word) {
  return words.contains(word) && std::ranges::count(split(words, ' '), word) > 0;
}

std::string difference(const json::value& pattern, const json::value& found) {
  if (pattern.is_string() && pattern.get_string() == any_value) return "";
  if (pattern.is_object() && found.is_object()) {
    for (const auto& member : pattern.get_object()) {
      const std::string_view name = member.key();
      if (name.starts_with('_')) continue;
      const json::value& other = child_of(found, name);
      const bool has_other_keys = (name == "Items" || name == "Meta") && size_of(member.value()) != size_of(other);
      const std::string why = has_other_keys ? both_values(member.value(), other) : difference(member.value(), other);
      if (!why.empty()) return fmt::format(".{}{}", name, why);
    }
    return "";
  }
  if (pattern.is_array() && found.is_array()) {
    if (size_of(pattern) != size_of(found))
      return fmt::format(" has {} items, expected {}: {:.400}", size_of(found), size_of(pattern),
                         json::serialize(pattern));
    for (std::size_t i = 0; i < size_of(pattern); ++i)
      if (const std::string why = difference(pattern.get_array()[i], found.get_array()[i]); !why.empty())
        return fmt::format("[{}]{}", i, why);
    return "";
  }
  return pattern == found || size_of(pattern) + size_of(found) == 0 ? "" : both_values(pattern, found);
}

}  // namespace simulator::api_model
