// The YAML encoder. Quoting, folding at column 80 and `|` hints match libyaml, because Nomad uses a Go port of libyaml.
// Different output would change a template's text and therefore create a new job version.
#include <algorithm>
#include <array>
#include <utility>

#include <fmt/format.h>

#include "core/hcl/functions/yaml.hpp"
#include "core/hcl/utf8.hpp"

namespace core::hcl {
namespace {

constexpr std::size_t yaml_width = 80;
constexpr std::size_t yaml_indent = 2;
constexpr std::size_t longest_yaml_key = 128;

// As in libyaml, tabs and code points above U+FFFF are escaped.
bool yaml_printable(std::uint32_t code) {
  return code == '\n' || (code >= 0x20 && code <= 0x7e) ||
         (code >= 0xa0 && code <= 0xfffd && code != 0xfeff && !(code >= 0xd800 && code < 0xe000));
}
bool yaml_break(std::uint32_t code) {
  return code == '\n' || code == '\r' || code == 0x85 || code == 0x2028 || code == 0x2029;
}

std::string yaml_escape(std::uint32_t code) {
  struct Short {
    std::uint32_t code;
    char letter;
  };
  static constexpr std::array letters{Short{0, '0'},    Short{7, 'a'},      Short{8, 'b'},     Short{9, 't'},
                                      Short{10, 'n'},   Short{11, 'v'},     Short{12, 'f'},    Short{13, 'r'},
                                      Short{27, 'e'},   Short{'"', '"'},    Short{'\\', '\\'}, Short{0x85, 'N'},
                                      Short{0xa0, '_'}, Short{0x2028, 'L'}, Short{0x2029, 'P'}};
  for (const Short& known : letters)
    if (known.code == code) return {'\\', known.letter};
  if (code <= 0xff) return fmt::format("\\x{:02X}", code);
  return code <= 0xffff ? fmt::format("\\u{:04X}", code) : fmt::format("\\U{:08X}", code);
}

class YamlWriter {
 public:
  std::string document(const Value& value) {
    node(value, 0, true);
    out_ += '\n';
    // A top-level plain scalar needs a document end marker.
    if (!value.is_string() && !value.is_list() && !value.is_object()) out_ += "...\n";
    return std::move(out_);
  }

 private:
  // Writes a value. If `inline_start` is true, a collection's first item continues the current line, which must already
  // reach column `indent`.
  void node(const Value& value, std::size_t indent, bool inline_start) {
    switch (value.kind()) {
      case Value::Kind::null:
        return put("null");
      case Value::Kind::boolean:
        return put(value.as_bool() ? "true" : "false");
      case Value::Kind::number:
        return put(number_text(value));
      case Value::Kind::string:
        return text(value.as_string(), indent, false);
      case Value::Kind::list:
        return list(value.as_list(), indent, inline_start);
      case Value::Kind::object:
        return object(value.as_object(), indent, inline_start);
    }
  }

  void list(const Value::List& items, std::size_t indent, bool inline_start) {
    if (items.empty()) return put("[]");
    for (const Value& item : items) {
      begin_line(indent, std::exchange(inline_start, false));
      put("- ");
      child(item, indent);
    }
  }

  void object(const Value::Object& items, std::size_t indent, bool inline_start) {
    if (items.empty()) return put("{}");
    for (const auto& [key, item] : items) {
      begin_line(indent, std::exchange(inline_start, false));
      if (key.size() > longest_yaml_key || has_break(key)) {
        put("? ");
        text(key, indent, false);
        begin_line(indent, false);
        put(": ");
        child(item, indent);
        continue;
      }
      text(key, indent, true);
      const bool block = (item.is_list() && !item.as_list().empty()) || (item.is_object() && !item.as_object().empty());
      put(block ? ":" : ": ");
      // List items align with their key; object entries are indented.
      node(item, item.is_object() ? indent + yaml_indent : indent, false);
    }
  }

  // Writes the value after "- ". A collection starts on the same line.
  void child(const Value& item, std::size_t indent) {
    const bool collection = item.is_list() || item.is_object();
    node(item, collection ? indent + yaml_indent : indent, true);
  }

  void text(const std::string& value, std::size_t indent, bool key) {
    if (!key && fits_literal(value)) return literal(value, indent + yaml_indent);
    quoted(value, indent + yaml_indent, !key);
  }

  static bool has_break(std::string_view value) {
    for (const std::string_view point : code_points(value))
      if (yaml_break(first_code_point(point))) return true;
    return false;
  }

  static bool fits_literal(const std::string& value) {
    if (!value.contains('\n') || value.ends_with(' ') || value.contains(" \n")) return false;
    for (const std::string_view point : code_points(value)) {
      const std::uint32_t code = first_code_point(point);
      if (!yaml_printable(code) || (yaml_break(code) && code != '\n')) return false;
    }
    return true;
  }

  void literal(const std::string& value, std::size_t indent) {
    put("|");
    if (value.starts_with(' ') || value.starts_with('\n')) put(std::to_string(yaml_indent));
    if (!value.ends_with('\n'))
      put("-");
    else if (value == "\n" || value.ends_with("\n\n"))
      put("+");
    std::string_view rest = value;
    while (!rest.empty()) {
      const auto end = std::min(rest.find('\n'), rest.size());
      out_ += '\n';
      if (end > 0) out_.append(indent, ' ');
      out_ += rest.substr(0, end);
      rest.remove_prefix(std::min(end + 1, rest.size()));
    }
    column_ = yaml_width;  // any value works, because column_ is not read until the next line starts
  }

  void quoted(const std::string& value, std::size_t indent, bool may_fold) {
    put("\"");
    const auto points = code_points(value);
    bool after_space = false;
    for (std::size_t i = 0; i < points.size(); ++i) {
      const std::uint32_t code = first_code_point(points[i]);
      const bool space = code == ' ';
      if (!yaml_printable(code) || yaml_break(code) || code == '"' || code == '\\') {
        put(yaml_escape(code));
      } else if (space && may_fold && !after_space && column_ > yaml_width && i > 0 && i + 1 < points.size()) {
        begin_line(indent, false);
        if (points[i + 1] == " ") put("\\");
      } else {
        out_ += points[i];
        ++column_;
      }
      after_space = space;
    }
    put("\"");
  }

  void begin_line(std::size_t indent, bool already) {
    if (already) return;
    out_ += '\n';
    out_.append(indent, ' ');
    column_ = indent;
  }
  void put(std::string_view ascii) {
    out_ += ascii;
    column_ += ascii.size();
  }

  std::string out_;
  std::size_t column_ = 0;
};

}  // namespace

std::string to_yaml(const Value& value) { return YamlWriter().document(value); }

}  // namespace core::hcl
