// Go's built-in template functions, except comparisons.
#include <fmt/format.h>

#include "core/template/function.hpp"
#include "core/template/literal.hpp"
#include "core/template/print.hpp"
#include "core/template/unicode.hpp"

namespace core::templates {
namespace {

Result length_of(Arguments arguments, Context&) {
  const auto size = length(arguments[0]);
  if (size) return Value(static_cast<std::int64_t>(*size));
  if (arguments[0].is_nil()) return Fault(arguments[0].is_boxed() ? "len of nil pointer" : "len of untyped nil");
  return Fault(fmt::format("len of type {}", arguments[0].type().name));
}

/// Converts a value to an index from 0 to `size`. `size` itself is allowed because it is a valid slice bound.
std::expected<std::size_t, std::string> position(const Value& value, std::size_t size) {
  std::int64_t at = 0;
  if (value.kind() == Type::Kind::integer) {
    at = value.integer();
  } else if (value.kind() == Type::Kind::natural) {
    at = static_cast<std::int64_t>(value.natural());
  } else if (value.is_nil()) {
    return Fault("cannot index slice/array with nil");
  } else {
    return Fault(fmt::format("cannot index slice/array with type {}", value.type().name));
  }
  if (at < 0 || static_cast<std::uint64_t>(at) > size) return Fault(fmt::format("index out of range: {}", at));
  return static_cast<std::size_t>(at);
}

/// Converts a value to a map's key type. Integer types are interchangeable.
Result key_of(const Value& value, const Type& type) {
  if (value.is_nil()) {
    return type.kind == Type::Kind::any ? Result(value)
                                        : Fault(fmt::format("value is nil; should be of type {}", type.name));
  }
  if (assignable(value.type(), type)) return value;
  if (type.kind == Type::Kind::integer && value.kind() == Type::Kind::integer) return Value(value.integer(), type);
  return Fault(fmt::format("value has type {}; should be {}", value.type().name, type.name));
}

Result index(Arguments arguments, Context&) {
  Value here = arguments[0];
  if (here.is_nil()) return Fault("index of untyped nil");
  for (const auto& at : arguments.subspan(1)) {
    if (here.is_nil()) return Fault("index of nil pointer");
    if (here.is_list() || here.is_text()) {
      const auto size = *length(here);
      const auto found = position(at, size);
      if (!found) return Fault(found.error());
      if (*found == size)
        return Fault(fmt::format("reflect: {} index out of range", here.is_text() ? "string" : "slice"));
      const auto element = here.is_text()
                               ? Value(std::uint64_t{static_cast<unsigned char>(here.text()[*found])}, types::uint8)
                               : here.list()[*found].boxed(here.type().element == &types::any);
      here = element;
    } else if (here.is_map()) {
      const auto key = key_of(at, *here.type().key);
      if (!key) return key;
      const auto& entries = here.map().entries;
      const auto found = entries.find(*key);
      const auto element = (found == entries.end() ? Value::zero(*here.type().element) : found->second)
                               .boxed(here.type().element == &types::any);
      here = element;
    } else {
      return Fault(fmt::format("can't index item of type {}", here.type().name));
    }
  }
  return here;
}

Result slice(Arguments arguments, Context& context) {
  const auto& from = arguments[0];
  if (from.is_nil()) return Fault("slice of untyped nil");
  const auto indexes = arguments.subspan(1);
  if (indexes.size() > 3) return Fault(fmt::format("too many slice indexes: {}", indexes.size()));
  if (!from.is_text() && !from.is_list()) return Fault(fmt::format("can't slice item of type {}", from.type().name));
  if (from.is_text() && indexes.size() == 3) return Fault("cannot 3-index slice a string");
  const auto size = *length(from);
  std::size_t ends[3] = {0, size, size};
  for (std::size_t i = 0; i < indexes.size(); ++i) {
    const auto end = position(indexes[i], size);
    if (!end) return Fault(end.error());
    ends[i] = *end;
  }
  for (int i = 0; i < 2; ++i) {
    if (ends[i] > ends[i + 1]) return Fault(fmt::format("invalid slice index: {} > {}", ends[i], ends[i + 1]));
  }
  const auto count = ends[1] - ends[0];
  if (from.is_text()) return Value(from.text().substr(ends[0], count));
  if (!context.spend(count)) return Context::too_much();
  const auto begin = from.list().begin() + static_cast<std::ptrdiff_t>(ends[0]);
  return Value(from.type(), std::vector<Value>(begin, begin + static_cast<std::ptrdiff_t>(count)));
}

Result negate(Arguments arguments, Context&) { return Value(!truth(arguments[0])); }

Result print_them(Arguments arguments, Context& context) { return Value(print_all(arguments, context.room())); }
Result print_on_a_line(Arguments arguments, Context& context) { return Value(print_line(arguments, context.room())); }
Result print_by_format(Arguments arguments, Context& context) {
  return Value(print_formatted(arguments[0].text(), arguments.subspan(1), context.room()));
}

/// Returns the input of an escaping function: a single string unchanged, or else all arguments formatted as by print.
std::string words_of(Arguments arguments, Context& context) {
  std::vector<Value> shown(arguments.begin(), arguments.end());
  for (auto& value : shown) {
    if (value.is_nil()) value = Value("<no value>");
  }
  return print_all(shown, context.room());
}

Result html(Arguments arguments, Context& context) {
  std::string out;
  for (const char c : words_of(arguments, context)) {
    switch (c) {
      case '\0':
        append_code_point(out, replacement_character);
        break;
      case '"':
        out += "&#34;";
        break;
      case '\'':
        out += "&#39;";
        break;
      case '&':
        out += "&amp;";
        break;
      case '<':
        out += "&lt;";
        break;
      case '>':
        out += "&gt;";
        break;
      default:
        out += c;
    }
  }
  return Value(std::move(out));
}

Result js(Arguments arguments, Context& context) {
  const auto words = words_of(arguments, context);
  std::string out;
  for (std::string_view rest = words; !rest.empty();) {
    const auto next = decode(rest);
    rest.remove_prefix(next.size);
    if (next.code == '\\' || next.code == '\'' || next.code == '"') {
      (out += '\\') += static_cast<char>(next.code);
    } else if (next.code < ' ' || next.code == '<' || next.code == '>' || next.code == '&' || next.code == '=' ||
               !(next.code < 0x80 || is_printable(next.code))) {
      out += fmt::format("\\u{:04X}", next.code);
    } else {
      append_code_point(out, next.code);
    }
  }
  return Value(std::move(out));
}

Result url_query(Arguments arguments, Context& context) {
  std::string out;
  for (const char c : words_of(arguments, context)) {
    const auto byte = static_cast<unsigned char>(c);
    const bool plain =
        byte < 0x80 && (is_letter(byte) || is_digit(byte) || c == '-' || c == '_' || c == '.' || c == '~');
    out += plain ? std::string(1, c) : c == ' ' ? "+" : fmt::format("%{:02X}", byte);
  }
  return Value(std::move(out));
}

}  // namespace

void add_go_functions(Functions& out) {
  const auto* any = &types::reflected;
  const auto* each = &types::any;
  out["len"] = {{any}, nullptr, length_of};
  out["index"] = {{any}, any, index};
  out["slice"] = {{any}, any, slice};
  out["not"] = {{any}, nullptr, negate};
  out["call"] = {{any}, any, negate};  // implemented in the evaluator
  out["print"] = {{}, each, print_them};
  out["println"] = {{}, each, print_on_a_line};
  out["printf"] = {{&types::text}, each, print_by_format};
  out["html"] = {{}, each, html};
  out["js"] = {{}, each, js};
  out["urlquery"] = {{}, each, url_query};
}

}  // namespace core::templates
