// Reads and writes YAML 1.1, as consul-template does. In that version, `yes` means true and 010 is octal for 8.
#pragma once

#include <cstddef>
#include <expected>
#include <optional>
#include <string>
#include <string_view>

#include "core/template/function.hpp"
#include "core/template/value.hpp"

namespace core::templates {

/// Parses the first document. Each alias costs as many steps as the value that it expands to.
std::expected<Value, std::string> parse_yaml(std::string_view text, Context& context);

/// Resolves a plain scalar to a typed value. Returns nullopt if it is a string.
std::optional<Value> resolve_yaml(std::string_view scalar);

/// Whether other parsers would read a plain scalar as a timestamp. This parser keeps it as a string.
bool is_yaml_time(std::string_view scalar);

/// Encodes the value as YAML. Stops once the output exceeds `limit` bytes.
std::expected<std::string, std::string> write_yaml(const Value& value, std::size_t limit);

}  // namespace core::templates
