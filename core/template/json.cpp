#include "core/template/json.hpp"

#include <cmath>
#include <utility>

#include <fmt/format.h>

#include "core/template/functions/sprig.hpp"
#include "core/template/go_values.hpp"
#include "core/template/literal.hpp"
#include "core/template/records.hpp"
#include "core/template/unicode.hpp"

namespace core::templates {
namespace {

class JsonWriter {
 public:
  JsonWriter(const JsonStyle& style, std::size_t limit) : style_(style), limit_(limit) {}

  std::expected<std::string, std::string> run(const Value& value) {
    write(value, 0);
    if (!error_.empty()) return std::unexpected(error_);
    return std::move(out_);
  }

 private:
  void write(const Value& value, std::size_t depth) {
    if (!error_.empty() || out_.size() > limit_) return;
    if (depth > max_value_depth) {
      error_ = "json: the value is nested too deeply";
      return;
    }
    switch (value.is_typed_nil() && !truth(value) ? Type::Kind::any : value.kind()) {
      case Type::Kind::any:
        out_ += "null";
        break;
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
        if (&value.type() == &types::json_number)
          out_ += value.text();
        else
          write_text(value.text());
        break;
      case Type::Kind::list:
        write_all('[', ']', value.list(), depth, [&](const Value& element) { write(element, depth + 1); });
        break;
      case Type::Kind::map:
        write_map(value, depth);
        break;
      case Type::Kind::record:
        write_record(value, depth);
        break;
      case Type::Kind::channel:
      case Type::Kind::scratch:
        error_ = fmt::format("json: unsupported type: {}", value.type().name);
    }
  }

  void write_map(const Value& value, std::size_t depth) {
    if (value.type().key->kind == Type::Kind::any) {
      error_ = fmt::format("json: unsupported type: {}", value.type().name);
      return;
    }
    write_all('{', '}', value.map().entries, depth, [&](const auto& entry) {
      if (entry.first.is_text()) {
        write_text(entry.first.text());
      } else {
        out_ += '"';
        write(entry.first, depth + 1);
        out_ += '"';
      }
      out_ += style_.indent.empty() ? ":" : ": ";
      write(entry.second, depth + 1);
    });
  }

  void write_record(const Value& value, std::size_t depth) {
    const auto& record = value.record();
    // A variable item is encoded as its value, like NomadVarItem.
    if (&value.type() == &types::variable_item || &value.type() == &sprig::semver_type)
      return write_text(*record.printed);
    if (&value.type() == &types::nano_time)
      return write(Value(wall_time_in(record.methods.front().second).unix_ns), depth);
    if (&value.type() == &types::go_time)
      return write_text(format_go_time(value, "2006-01-02T15:04:05.999999999Z07:00"));
    auto fields = record.fields;
    for (const auto& [name, in_json] : record.json_names)
      for (auto& field : fields)
        if (field.first == name) field.first = in_json;
    std::erase_if(fields, [](const auto& field) { return field.first.empty(); });
    write_all('{', '}', fields, depth, [&](const auto& field) {
      write_text(field.first);
      out_ += style_.indent.empty() ? ":" : ": ";
      write(field.second, depth + 1);
    });
  }

  template <typename Elements, typename Write>
  void write_all(char begin, char end, const Elements& elements, std::size_t depth, const Write& write_one) {
    out_ += begin;
    bool first = true;
    for (const auto& element : elements) {
      if (!std::exchange(first, false)) out_ += ',';
      break_line(depth + 1);
      write_one(element);
      if (!error_.empty() || out_.size() > limit_) return;
    }
    if (!first) break_line(depth);
    out_ += end;
  }

  void break_line(std::size_t depth) {
    if (style_.indent.empty()) return;
    out_ += '\n';
    for (std::size_t i = 0; i < depth; ++i) out_ += style_.indent;
  }

  void write_real(double value) {
    if (!std::isfinite(value)) {
      error_ = "json: unsupported value: " + print_real(value);
      return;
    }
    auto text = print_real(value, -6, 21);
    // Remove the leading zero from a negative exponent, as Go does: 1e-07 becomes 1e-7.
    if (const auto size = text.size();
        size > 4 && text[size - 4] == 'e' && text[size - 3] == '-' && text[size - 2] == '0') {
      text.erase(size - 2, 1);
    }
    out_ += text;
  }

  void write_text(std::string_view text) {
    out_ += '"';
    while (!text.empty() && out_.size() <= limit_) {
      const auto next = decode(text);
      const auto bytes = text.substr(0, next.size);
      text.remove_prefix(next.size);
      const auto code = next.code;
      constexpr std::string_view letters = "\"\\\b\f\n\r\t";
      constexpr std::string_view escapes = "\"\\bfnrt";
      const auto at = code < 0x80 ? letters.find(static_cast<char>(code)) : std::string_view::npos;
      if (at != std::string_view::npos) {
        (out_ += '\\') += escapes[at];
      } else if (!next.valid) {
        out_ += "\\ufffd";
      } else if (code < 0x20 || code == 0x2028 || code == 0x2029 ||
                 (style_.escape_html && (code == '<' || code == '>' || code == '&'))) {
        out_ += fmt::format("\\u{:04x}", code);
      } else {
        out_ += bytes;
      }
    }
    out_ += '"';
  }

  const JsonStyle& style_;
  std::size_t limit_;
  std::string out_, error_;
};

}  // namespace

Value from_json(const boost::json::value& json) {
  switch (json.kind()) {
    case boost::json::kind::null:
      return {};
    case boost::json::kind::bool_:
      return Value(json.get_bool());
    case boost::json::kind::int64:
      return Value(std::int64_t{json.get_int64()});
    case boost::json::kind::uint64:
      return Value(std::uint64_t{json.get_uint64()});
    case boost::json::kind::double_:
      return Value(json.get_double());
    case boost::json::kind::string:
      return Value(std::string(json.get_string()));
    case boost::json::kind::array: {
      std::vector<Value> out;
      for (const auto& element : json.get_array()) out.push_back(from_json(element));
      return {types::list, std::move(out)};
    }
    case boost::json::kind::object: {
      Map out;
      for (const auto& member : json.get_object()) out.set(member.key(), from_json(member.value()));
      return {types::map, std::move(out)};
    }
  }
  return {};
}

std::expected<std::string, std::string> write_json(const Value& value, const JsonStyle& style, std::size_t limit) {
  return JsonWriter(style, limit).run(value);
}

}  // namespace core::templates
