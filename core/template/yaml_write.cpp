#include <algorithm>
#include <cmath>
#include <utility>
#include <vector>

#include <fmt/format.h>

#include "core/template/base64.hpp"
#include "core/template/json.hpp"
#include "core/template/literal.hpp"
#include "core/template/unicode.hpp"
#include "core/template/yaml.hpp"

namespace core::templates {
namespace {

constexpr std::size_t best_width = 80;  // a longer line is broken at its next space
constexpr std::size_t longest_simple_key = 128;

/// Describes which YAML scalar styles can represent a string, and whether it contains line breaks.
struct Shape {
  bool plain = true, single_quoted = true, literal = true, has_breaks = false;
};

bool is_yaml_printable(const CodePoint& next) {
  const auto code = next.code;
  return next.valid &&
         (code == '\n' || (code >= 0x20 && code <= 0x7e) || (code >= 0xa0 && code != 0xfeff && code < 0xfffe));
}

bool is_indicator(std::string_view text, std::size_t at) {
  const char c = text[at];
  const bool ends_word = at + 1 == text.size() || text[at + 1] == ' ' || text[at + 1] == '\t' || text[at + 1] == '\n';
  if (at == 0) {
    constexpr std::string_view always = "#,[]{}&*!|>'\"%@`";
    return always.find(c) != std::string_view::npos || ((c == '?' || c == ':' || c == '-') && ends_word);
  }
  const bool begins_word = text[at - 1] == ' ' || text[at - 1] == '\t' || text[at - 1] == '\n';
  return (c == ':' && ends_word) || (c == '#' && begins_word);
}

Shape shape_of(std::string_view text) {
  Shape out;
  if (text.starts_with("---") || text.starts_with("...")) out.plain = false;
  bool special = false, break_then_space = false, space_then_break = false;
  for (std::size_t at = 0; at < text.size();) {
    const auto next = decode(text.substr(at));
    const char before = at == 0 ? '\0' : text[at - 1];
    special |= !is_yaml_printable(next);
    out.has_breaks |= text[at] == '\n';
    break_then_space |= text[at] == ' ' && before == '\n';
    space_then_break |= text[at] == '\n' && before == ' ';
    if (is_indicator(text, at)) out.plain = false;
    at += next.size;
  }
  const auto is_blank = [](char c) { return c == ' ' || c == '\n'; };
  if (!text.empty() && (is_blank(text.front()) || is_blank(text.back()))) out.plain = false;
  if (text.ends_with(' ')) out.literal = false;
  if (break_then_space || space_then_break || special) out.plain = out.single_quoted = false;
  if (space_then_break || special) out.literal = false;
  if (out.has_breaks) out.plain = false;
  return out;
}

/// Returns true for strings such as 1:30, which other YAML parsers would read as a base-60 number.
bool is_base_60(std::string_view text) {
  if (text.empty() || text.find(':') == std::string_view::npos) return false;
  if (text[0] == '+' || text[0] == '-') text.remove_prefix(1);
  return !text.empty() && text[0] >= '0' && text[0] <= '9' &&
         text.find_first_not_of("0123456789_:.") == std::string_view::npos;
}

/// Natural sort order: a2 comes before a10.
bool key_before(std::string_view left, std::string_view right) {
  std::size_t at = 0;
  while (at < left.size() && at < right.size() && left[at] == right[at]) ++at;
  if (at == left.size() || at == right.size()) return left.size() < right.size();
  while (at > 0 && (static_cast<unsigned char>(left[at]) & 0xc0) == 0x80) --at;
  const auto a = decode(left.substr(at)).code;
  const auto b = decode(right.substr(at)).code;
  if (is_letter(a) && is_letter(b)) return a < b;
  if (is_letter(a) || is_letter(b)) return is_letter(b);
  const auto is_number = [](char c) { return c >= '0' && c <= '9'; };
  // If the keys first differ after a nonzero digit, a zero at that position is part of a number and not a leading zero.
  std::uint64_t left_number = 0, right_number = 0;
  if (left[at] == '0' || right[at] == '0') {
    for (auto i = at; i > 0 && is_number(left[i - 1]); --i) {
      if (left[i - 1] != '0') left_number = right_number = 1;
    }
  }
  auto left_end = at, right_end = at;
  for (; left_end < left.size() && is_number(left[left_end]); ++left_end) {
    left_number = left_number * 10 + static_cast<std::uint64_t>(left[left_end] - '0');
  }
  for (; right_end < right.size() && is_number(right[right_end]); ++right_end) {
    right_number = right_number * 10 + static_cast<std::uint64_t>(right[right_end] - '0');
  }
  if (left_number != right_number) return left_number < right_number;
  return left_end != right_end ? left_end < right_end : a < b;
}

class YamlWriter {
 public:
  explicit YamlWriter(std::size_t limit) : limit_(limit) {}

  std::expected<std::string, std::string> run(const Value& value) {
    write(value, 0, 0, false);
    if (!error_.empty()) return std::unexpected(error_);
    return std::move(out_);
  }

 private:
  bool stops() const { return !error_.empty() || out_.size() > limit_; }

  void put(std::string_view text) {
    out_ += text;
    column_ += count_code_points(text);
  }
  void break_line(std::size_t indent) {
    out_ += '\n';
    out_.append(indent, ' ');
    column_ = indent;
  }

  /// Writes a value after "key:" or "-". `indent` applies to any new lines.
  void write(const Value& value, std::size_t indent, std::size_t depth, bool in_map) {
    if (depth > max_value_depth) error_ = "yaml: the value is nested too deeply";
    if (stops()) return;
    const bool after_word = !out_.empty() && out_.back() != ' ' && out_.back() != '\n';
    if (value.kind() == Type::Kind::channel || value.kind() == Type::Kind::scratch) {
      error_ = fmt::format("cannot marshal type: {}", value.type().name);
    } else if (value.is_list()) {
      write_list(value.list(), indent, depth, in_map, after_word);
    } else if (value.is_map()) {
      write_map(entries_of(value), indent, depth, in_map, after_word);
    } else if (value.kind() == Type::Kind::record) {
      std::vector<std::pair<Value, Value>> fields;
      for (const auto& [name, field] : value.record().fields) fields.emplace_back(Value(lower(name)), field);
      write_map(fields, indent, depth, in_map, after_word);
    } else {
      if (after_word) put(" ");
      write_scalar(resolved_number(value), indent + (depth == 0 || in_map ? 2 : 0), false);
    }
  }

  static std::vector<std::pair<Value, Value>> entries_of(const Value& value) {
    std::vector<std::pair<Value, Value>> out(value.map().entries.begin(), value.map().entries.end());
    std::ranges::stable_sort(out, [](const auto& left, const auto& right) {
      if (!left.first.is_text() || !right.first.is_text()) return KeyOrder()(left.first, right.first);
      return key_before(left.first.text(), right.first.text());
    });
    return out;
  }

  void write_list(const std::vector<Value>& list, std::size_t indent, std::size_t depth, bool in_map, bool after_word) {
    if (list.empty()) return put(after_word ? " []" : "[]");
    // If the list is a map value, its dashes align with the key. If it is nested in another list, its first dash goes
    // on the same line as the outer list's dash.
    bool first = !in_map;
    for (const auto& element : list) {
      if (!std::exchange(first, false)) break_line(indent);
      put("- ");
      write(element, indent + 2, depth + 1, false);
      if (stops()) return;
    }
  }

  void write_map(const std::vector<std::pair<Value, Value>>& entries, std::size_t indent, std::size_t depth,
                 bool in_map, bool after_word) {
    if (entries.empty()) return put(after_word ? " {}" : "{}");
    const auto inner = indent + (in_map ? 2 : 0);
    bool first = !in_map;
    for (const auto& [key, value] : entries) {
      if (!std::exchange(first, false)) break_line(inner);
      const bool simple =
          !key.is_text() || (key.text().size() <= longest_simple_key && !shape_of(key.text()).has_breaks);
      if (!simple) put("? ");
      write_scalar(key, inner + 2, simple);
      if (!simple) break_line(inner);
      put(":");
      write(value, inner, depth + 1, true);
      if (stops()) return;
    }
  }

  void write_scalar(const Value& value, std::size_t indent, bool is_key) {
    if (value.is_text()) return write_text(value.text(), indent, is_key);
    if (value.is_nil()) return put("null");
    if (value.kind() == Type::Kind::boolean) return put(value.boolean() ? "true" : "false");
    if (value.kind() == Type::Kind::integer) return put(fmt::format("{}", value.integer()));
    if (value.kind() == Type::Kind::natural) return put(fmt::format("{}", value.natural()));
    const double real = value.real();
    if (std::isnan(real)) return put(".nan");
    put(std::isinf(real) ? (real > 0 ? ".inf" : "-.inf") : print_real(real));
  }

  void write_text(std::string_view text, std::size_t indent, bool is_key) {
    std::string encoded;
    if (!is_utf8(text)) {
      encoded = encode_base64(text, Alphabet::standard);
      text = encoded;
      put("!!binary ");
    }
    const auto shape = shape_of(text);
    const bool is_word = !encoded.empty() || (!resolve_yaml(text) && !is_yaml_time(text) && !is_base_60(text));
    if (shape.has_breaks && !is_key && shape.literal) return write_literal(text, indent);
    if (shape.has_breaks || !is_word) return write_double_quoted(text, indent, is_key);
    if (shape.plain) return write_folded(text, indent, is_key);
    if (!shape.single_quoted) return write_double_quoted(text, indent, is_key);
    write_single_quoted(text, indent, is_key);
  }

  static bool is_utf8(std::string_view text) {
    while (!text.empty()) {
      const auto next = decode(text);
      if (!next.valid) return false;
      text.remove_prefix(next.size);
    }
    return true;
  }

  /// Whether the character at index `at` is a space at which the line should be wrapped.
  bool breaks_at(std::string_view text, std::size_t at, bool is_key) const {
    return !is_key && column_ > best_width && text[at] == ' ' && (at == 0 || text[at - 1] != ' ') &&
           (at + 1 == text.size() || text[at + 1] != ' ');
  }

  void write_folded(std::string_view text, std::size_t indent, bool is_key) {
    for (std::size_t at = 0; at < text.size();) {
      const auto size = decode(text.substr(at)).size;
      if (breaks_at(text, at, is_key)) {
        break_line(indent);
      } else {
        put(text.substr(at, size));
      }
      at += size;
    }
  }

  void write_single_quoted(std::string_view text, std::size_t indent, bool is_key) {
    put("'");
    for (std::size_t at = 0; at < text.size();) {
      const auto size = decode(text.substr(at)).size;
      if (at > 0 && at + 1 < text.size() && breaks_at(text, at, is_key)) {
        break_line(indent);
      } else {
        put(text[at] == '\'' ? "''" : text.substr(at, size));
      }
      at += size;
    }
    put("'");
  }

  void write_double_quoted(std::string_view text, std::size_t indent, bool is_key) {
    put("\"");
    bool after_space = false;
    for (std::size_t at = 0; at < text.size();) {
      const auto next = decode(text.substr(at));
      if (!is_yaml_printable(next) || text[at] == '\n' || text[at] == '"' || text[at] == '\\') {
        put(escaped(next.code));
        after_space = false;
      } else if (text[at] == ' ') {
        if (!is_key && !after_space && column_ > best_width && at > 0 && at + 1 < text.size()) {
          break_line(indent);
          if (text[at + 1] == ' ') put("\\");
        } else {
          put(" ");
        }
        after_space = true;
      } else {
        put(text.substr(at, next.size));
        after_space = false;
      }
      at += next.size;
    }
    put("\"");
  }

  static std::string escaped(std::uint32_t code) {
    constexpr std::string_view characters = "\a\b\t\n\v\f\r\x1b\"\\";
    constexpr std::string_view letters = "abtnvfre\"\\";
    if (code == 0) return "\\0";
    if (code == 0x85) return "\\N";
    if (const auto at = code < 0x80 ? characters.find(static_cast<char>(code)) : std::string_view::npos;
        at != std::string_view::npos) {
      return std::string("\\") + letters[at];
    }
    if (code <= 0xff) return fmt::format("\\x{:02X}", code);
    return code <= 0xffff ? fmt::format("\\u{:04X}", code) : fmt::format("\\U{:08X}", code);
  }

  void write_literal(std::string_view text, std::size_t indent) {
    put("|");
    if (text.front() == ' ' || text.front() == '\n') put("2");
    if (!text.ends_with('\n')) {
      put("-");
    } else if (text.size() == 1 || text.ends_with("\n\n")) {
      put("+");
    }
    for (bool more = true; more;) {
      const auto end = text.find('\n');
      const auto line = text.substr(0, end);
      if (line.empty()) {
        out_ += '\n';
      } else {
        break_line(indent);
        put(line);
      }
      more = end != std::string_view::npos && end + 1 < text.size();
      if (more) text.remove_prefix(end + 1);
    }
  }

  std::size_t limit_;
  std::size_t column_ = 0;
  std::string out_, error_;
};

}  // namespace

std::expected<std::string, std::string> write_yaml(const Value& value, std::size_t limit) {
  return YamlWriter(limit).run(value);
}

}  // namespace core::templates
