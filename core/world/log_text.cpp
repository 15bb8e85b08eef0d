#include "core/world/log_text.hpp"

#include <algorithm>
#include <string_view>

#include <fmt/format.h>

namespace core::world {
namespace {

bool is_control(char letter) {
  const auto byte = static_cast<unsigned char>(letter);
  return byte < ' ' || byte == 127;
}

std::string in_quotes(std::string_view value) {
  std::string out = "\"";
  for (const char letter : value) {
    switch (letter) {
      case '"':
        out += "\\\"";
        break;
      case '\t':
        out += "\\t";
        break;
      case '\r':
        out += "\\r";
        break;
      case '\n':
        out += "\\n";
        break;
      default:
        if (is_control(letter))
          out += fmt::format("\\x{:02x}", static_cast<unsigned char>(letter));
        else
          out += letter;
    }
  }
  return out + '"';
}

// Escapes newlines and other control characters, so that a message cannot inject a log line.
std::string one_line(std::string_view message) {
  std::string out;
  for (const char letter : message)
    if (is_control(letter) && letter != '\t')
      out += letter == '\n' ? "\\n" : fmt::format("\\x{:02x}", static_cast<unsigned char>(letter));
    else
      out += letter;
  return out;
}

void append_text_field(std::string& out, const LogField& field) {
  const std::string_view value = field.value;
  if (value.find('\n') != std::string_view::npos) {
    out += "\n  " + one_line(field.key) + "=\n  | ";
    for (const char letter : value) {
      if (letter == '\n')
        out += "\n  | ";
      else if (!is_control(letter) || letter == '\t')
        out += letter;
    }
    out += "\n ";
    return;
  }
  const bool needs_quotes =
      std::ranges::any_of(value, [](char letter) { return letter == ' ' || letter == '"' || is_control(letter); });
  out += ' ' + one_line(field.key) + '=';
  out += needs_quotes ? in_quotes(value) : field.value;
}

}  // namespace

std::string log_text(const Logged& logged) {
  std::string out = logged.module.empty() ? "" : one_line(logged.module) + ": ";
  out += one_line(logged.message);
  if (!logged.fields.empty()) out += ':';
  for (const LogField& field : logged.fields) append_text_field(out, field);
  return out;
}

}  // namespace core::world
