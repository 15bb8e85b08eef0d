// Conversion between JSON and template values.
#pragma once

#include <cstddef>
#include <expected>
#include <string>
#include <string_view>

#include <boost/json/value.hpp>

#include "core/template/value.hpp"

namespace core::templates {

/// Converts JSON to a template value. Integers are kept as integers instead of becoming floats.
Value from_json(const boost::json::value& json);

enum class JsonNumbers { float64, as_written };

/// Parses like Go's encoding/json, with the same error messages.
std::expected<Value, std::string> parse_json(std::string_view text, JsonNumbers numbers = JsonNumbers::float64);
/// Converts a json_number to int64 or float64 if it fits. Other values are returned unchanged.
Value resolved_number(const Value& value);

struct JsonStyle {
  std::string_view indent = "";  // empty for single-line output
  bool escape_html = true;       // escapes <, > and & as \u003c and so on
};
inline constexpr JsonStyle compact_json{};
inline constexpr JsonStyle pretty_json{"  ", true};
inline constexpr JsonStyle unescaped_json{"", false};
inline constexpr JsonStyle pretty_unescaped_json{"  ", false};

/// Encodes the value as JSON. Stops once the output exceeds `limit` bytes.
std::expected<std::string, std::string> write_json(const Value& value, const JsonStyle& style, std::size_t limit);

}  // namespace core::templates
