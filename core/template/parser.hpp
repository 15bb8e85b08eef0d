// A template's text as a tree.
#pragma once

#include <cstddef>
#include <expected>
#include <functional>
#include <string>
#include <string_view>

#include "core/template/tree.hpp"

namespace core::templates {

/// Blocks and brackets within each other.
inline constexpr std::size_t max_nesting = 200;

struct ParseError {
  std::size_t line = 1;
  std::string message;
};

struct TemplateText {
  std::string_view text;
  std::string_view name;  // in messages
  std::string_view left_delimiter, right_delimiter;
  std::function<bool(std::string_view name)> has_function;
};

/// All templates that the text defines, itself under `name`.
std::expected<Definitions, ParseError> parse(const TemplateText& source);

}  // namespace core::templates
