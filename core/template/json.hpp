// JSON and the templates' values.
#pragma once

#include <cstddef>
#include <expected>
#include <string>
#include <string_view>

#include <boost/json/value.hpp>

#include "core/template/value.hpp"

namespace core::templates {

/// Numbers stay whole where they are.
Value from_json(const boost::json::value& json);

enum class JsonNumbers { float64, as_written };

/// What Go's encoding/json makes of a text. Errors are in its words.
std::expected<Value, std::string> parse_json(std::string_view text, JsonNumbers numbers = JsonNumbers::float64);
/// An int64 or a float64 for a value of the type json_number that fits one; any other value as it is.
Value resolved_number(const Value& value);

struct JsonStyle {
  std::string_view indent = "";  // empty: all on one line
  bool escape_html = true;       // <, > and & as \u003c and so on
};
inline constexpr JsonStyle compact_json{};
inline constexpr JsonStyle pretty_json{"  ", true};
inline constexpr JsonStyle unescaped_json{"", false};
inline constexpr JsonStyle pretty_unescaped_json{"  ", false};

/// Stops once there are more than `limit` bytes.
std::expected<std::string, std::string> write_json(const Value& value, const JsonStyle& style, std::size_t limit);

}  // namespace core::templates
