// Reads JSON without exceptions, and compares responses with patterns.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include <boost/json/value.hpp>

namespace simulator::api_model {

namespace json = boost::json;

/// In a pattern, matches any value. It stands for indexes and IDs that were in a lost response.
inline constexpr const char* any_value = "?";

/// Null if the text is not JSON.
json::value parsed(std::string_view text);
/// Follows a path such as "TaskGroups.0.Count". Where it leads nowhere, these return null, "", 0 or no items.
const json::value& at(const json::value& value, std::string_view path);
std::string text_at(const json::value& value, std::string_view path);
std::uint64_t number_at(const json::value& value, std::string_view path);
const json::array& items_at(const json::value& value, std::string_view path);

/// The named members of an object. Spaces separate the names.
json::object only(const json::value& value, std::string_view names);
/// Puts patterns in the order of the items that they match, for a list whose order is not promised.
json::array ordered_like(const json::value& found, json::array patterns);

std::string lower_case(std::string text);
std::uint64_t number_in(std::string_view text);
std::vector<std::string_view> split(std::string_view text, char separator);
bool has_word(std::string_view words, std::string_view word);

/// Describes the first difference, or returns "". An object may have more members than its pattern, except for the
/// user's own maps. Members whose names start with '_' are the model's notes. Null, missing and empty are equal.
std::string difference(const json::value& pattern, const json::value& found);

}  // namespace simulator::api_model
