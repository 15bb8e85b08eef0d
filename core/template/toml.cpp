#include "core/template/toml.hpp"

#include <algorithm>
#include <cmath>
#include <utility>
#include <vector>

#include <fmt/format.h>

#include "core/template/containers.hpp"
#include "core/template/json.hpp"
#include "core/template/literal.hpp"

namespace core::templates {
namespace {

using TomlFields = std::vector<std::pair<std::string, Value>>;

bool is_table(const Value& value) { return value.is_map() || value.kind() == Type::Kind::record; }
bool is_table_list(const Value& value) {
  return value.is_list() && !value.list().empty() && std::ranges::all_of(value.list(), is_table);
}

std::string toml_string(std::string_view text) {
  std::string out = "\"";
  for (const char c : text) {
    constexpr std::string_view characters = "\"\\\b\t\n\f\r";
    constexpr std::string_view letters = "\"\\btnfr";
    const auto at = characters.find(c);
    const auto byte = static_cast<unsigned char>(c);
    if (at != std::string_view::npos) {
      (out += '\\') += letters[at];
    } else if (byte < 0x20 || byte == 0x7f) {
      out += fmt::format("\\u{:04x}", byte);
    } else {
      out += c;
    }
  }
  return out += '"';
}

std::string key_text(const std::string& key) {
  const bool bare = !key.empty() && std::ranges::all_of(key, [](char c) {
    return (c >= 'A' && c <= 'Z') || (c >= 'a' && c <= 'z') || (c >= '0' && c <= '9') || c == '_' || c == '-';
  });
  return bare ? key : toml_string(key);
}

class TomlWriter {
 public:
  explicit TomlWriter(std::size_t limit) : limit_(limit) {}

  std::expected<std::string, std::string> run(const Value& value) {
    if (is_table(value)) {
      write_fields(value, {});
    } else if (value.is_list()) {
      is_table_list(value) ? fail("toml: top-level values must be Go maps or structs") : write_value(value, 0);
    } else if (value.is_nil()) {
      fail("toml: nothing to encode");
    } else {
      write_value(value, 0);
    }
    if (!error_.empty()) return std::unexpected(error_);
    return std::move(out_);
  }

 private:
  using Path = std::vector<std::string>;

  bool stops() const { return !error_.empty() || out_.size() > limit_; }
  void fail(std::string words) {
    if (error_.empty()) error_ = std::move(words);
  }
  static std::string indent(const Path& path) { return std::string((path.size() - 1) * 2, ' '); }
  static std::string name_of(const Path& path) {
    std::string out;
    for (const auto& part : path) out += (out.empty() ? "" : ".") + key_text(part);
    return out;
  }
  void break_line() {
    if (!out_.empty()) out_ += '\n';
  }

  /// Returns the non-nil fields, with plain values before tables.
  TomlFields fields_of(const Value& value) {
    TomlFields out;
    if (value.is_map()) {
      if (value.type().key->kind != Type::Kind::text) fail("toml: cannot encode a map with non-string key type");
      for (const auto& [key, field] : value.map().entries) {
        if (!field.is_nil() && key.is_text()) out.emplace_back(key.text(), field);
      }
    } else {
      out = value.record().fields;
    }
    std::ranges::stable_partition(
        out, [](const auto& field) { return !is_table(field.second) && !is_table_list(field.second); });
    return out;
  }

  void write_fields(const Value& table, const Path& above) {
    if (above.size() > max_value_depth) fail("toml: the value is nested too deeply");
    for (const auto& [key, value] : fields_of(table)) {
      if (stops()) return;
      auto path = above;
      path.push_back(key);
      if (is_table_list(value)) {
        for (const auto& element : value.list()) {
          break_line();
          out_ += fmt::format("{}[[{}]]\n", indent(path), name_of(path));
          write_fields(element, path);
        }
      } else if (is_table(value)) {
        if (path.size() == 1) break_line();
        out_ += fmt::format("{}[{}]\n", indent(path), name_of(path));
        write_fields(value, path);
      } else {
        out_ += indent(path) + key_text(key) + " = ";
        write_value(value, path.size());
        out_ += '\n';
      }
    }
  }

  void write_value(const Value& value, std::size_t depth) {
    if (depth > max_value_depth) fail("toml: the value is nested too deeply");
    if (stops()) return;
    if (&value.type() == &types::json_number) return write_value(resolved_number(value), depth);
    switch (value.kind()) {
      case Type::Kind::boolean:
        out_ += value.boolean() ? "true" : "false";
        break;
      case Type::Kind::integer:
        out_ += fmt::format("{}", value.integer());
        break;
      case Type::Kind::natural:
        out_ += fmt::format("{}", value.natural());
        break;
      case Type::Kind::real:
        write_real(value.real());
        break;
      case Type::Kind::text:
        out_ += toml_string(value.text());
        break;
      case Type::Kind::list:
        write_list(value.list(), depth);
        break;
      case Type::Kind::map:
      case Type::Kind::record:
        write_inline(value, depth);
        break;
      default:
        fail(fmt::format("unexpected type: {}", value.type().name));
    }
  }

  void write_real(double value) {
    if (!std::isfinite(value)) {
      out_ += std::isnan(value) ? "nan" : value > 0 ? "inf" : "-inf";
      return;
    }
    const auto text = print_real(value, -400, 400);
    out_ += text + (text.find('.') == std::string::npos ? ".0" : "");
  }

  void write_list(const std::vector<Value>& list, std::size_t depth) {
    out_ += '[';
    for (const auto& element : list) {
      if (&element != &list.front()) out_ += ", ";
      if (element.is_nil()) fail("toml: cannot encode array with nil element");
      write_value(element, depth + 1);
      if (stops()) return;
    }
    out_ += ']';
  }

  void write_inline(const Value& table, std::size_t depth) {
    out_ += '{';
    bool first = true;
    for (const auto& [key, value] : fields_of(table)) {
      if (!std::exchange(first, false)) out_ += ", ";
      out_ += key_text(key) + " = ";
      write_value(value, depth + 1);
      if (stops()) return;
    }
    out_ += '}';
  }

  std::size_t limit_;
  std::string out_, error_;
};

}  // namespace

std::expected<std::string, std::string> write_toml(const Value& value, std::size_t limit) {
  return TomlWriter(limit).run(value);
}

}  // namespace core::templates
