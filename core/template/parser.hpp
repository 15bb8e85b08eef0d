// Parses a template into a syntax tree.
#pragma once

#include <cstddef>
#include <expected>
#include <functional>
#include <string>
#include <string_view>

#include "core/template/tree.hpp"

namespace core::templates {

/// Maximum nesting depth of blocks and parentheses.
inline constexpr std::size_t max_nesting = 200;

struct ParseError {
  std::size_t line = 1;
  std::string message;
};

struct TemplateText {
  std::string_view text;
  std::string_view name;  // used in error messages
  std::string_view left_delimiter, right_delimiter;
  std::function<bool(std::string_view name)> has_function;
};

/// Returns all templates that the text defines. The top-level template is stored under `name`.
std::expected<Definitions, ParseError> parse(const TemplateText& source);

}  // namespace core::templates
