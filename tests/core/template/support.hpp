// Helpers for template tests.
#pragma once

#include <map>
#include <string>
#include <variant>
#include <vector>

#include "core/template/template.hpp"

namespace tests::templates {

inline const std::map<std::string, std::string> environment{{"NAME", "web"}, {"PORT", "8080"}, {"EMPTY", ""}};
inline const std::vector<std::string> denied{"plugin", "writeToFile"};

/// Returns the rendered text, or the names of the missing dependencies.
inline std::string text_of(const std::variant<core::templates::Rendered, core::templates::Missing>& outcome) {
  if (const auto* rendered = std::get_if<core::templates::Rendered>(&outcome)) return rendered->text;
  std::string out = "missing:";
  for (const auto& one : std::get<core::templates::Missing>(outcome).dependencies) out += " " + one.name();
  return out;
}

}  // namespace tests::templates
