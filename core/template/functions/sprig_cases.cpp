// sprig functions for case conversion, initials and line wrapping.
#include <algorithm>

#include "core/template/functions/sprig.hpp"
#include "core/template/unicode.hpp"

namespace core::templates::sprig {
namespace {

bool is_upper(std::uint32_t code) { return to_lower(code) != code; }
bool is_lower(std::uint32_t code) { return to_upper(code) != code; }
bool is_connector(std::uint32_t code) { return code == '-' || code == '_' || is_space(code); }

std::u32string code_points(std::string_view from) {
  std::u32string out;
  for (; !from.empty(); from.remove_prefix(decode(from).size)) out += static_cast<char32_t>(decode(from).code);
  return out;
}

/// Maps each code point through `change`, which also receives the previous code point (0 at the start).
template <typename Change>
std::string each(std::string_view from, const Change& change) {
  std::string out;
  std::uint32_t before = 0;
  for (const std::uint32_t code : code_points(from)) {
    append_code_point(out, change(code, before));
    before = code;
  }
  return out;
}

std::string title(std::string_view from) {
  return each(from, [](std::uint32_t code, std::uint32_t before) {
    const bool separates = before < 0x80 ? !is_letter(before) && !is_digit(before) && before != '_' : is_space(before);
    return separates ? to_upper(code) : code;
  });
}
std::string untitle(std::string_view from) {
  return each(from, [](std::uint32_t code, std::uint32_t before) {
    return before == 0 || is_space(before) ? to_lower(code) : code;
  });
}
std::string swap_case(std::string_view from) {
  return each(from, [](std::uint32_t code, std::uint32_t) { return is_upper(code) ? to_lower(code) : to_upper(code); });
}

/// Converts the text to lowercase words joined by `connector`. For example, `HTTPServer` becomes `http_server`.
template <char connector>
std::string joined_words(std::string_view from) {
  const auto all = code_points(from);
  std::string out;
  for (std::size_t i = 0; i < all.size(); ++i) {
    const auto code = all[i];
    if (is_connector(code)) {
      out += connector;
      continue;
    }
    const auto before = i > 0 ? all[i - 1] : U'_';
    // A number stays attached to the preceding word (`bld4_floor`), unless lowercase letters follow it (`http_2xx`).
    const auto end =
        std::find_if(all.begin() + static_cast<std::ptrdiff_t>(i), all.end(), [](char32_t c) { return !is_digit(c); });
    const bool begins_number = is_digit(code) && is_letter(before) && end != all.end() && is_lower(*end);
    const bool begins_word = is_upper(code) && (is_lower(before) || is_digit(before) ||
                                                (is_upper(before) && i + 1 < all.size() && is_lower(all[i + 1])));
    if (begins_word || begins_number) out += connector;
    append_code_point(out, to_lower(code));
  }
  return out;
}

/// Converts `http_server` to `HttpServer`, removing one separator character between words.
std::string camel_case(std::string_view from) {
  std::string out;
  const auto all = code_points(from);
  bool lowers = false;  // true within a word's leading capitals; all but the first are lowercased
  for (std::size_t i = 0; i < all.size(); ++i) {
    const auto code = all[i];
    if (is_connector(code)) {
      const bool joins = i > 0 && i + 1 < all.size() && !is_connector(all[i + 1]) && !out.empty() &&
                         std::ranges::any_of(all.substr(0, i), [](char32_t c) { return !is_connector(c); });
      if (!joins) append_code_point(out, code);
    } else if (i == 0 || is_connector(all[i - 1])) {
      lowers = is_upper(code);
      append_code_point(out, to_upper(code));
    } else {
      lowers = lowers && is_upper(code);
      append_code_point(out, lowers ? to_lower(code) : code);
    }
  }
  return out;
}

std::string initials(std::string_view from) {
  std::string out;
  char before = ' ';
  for (const char c : from) {
    if (is_space(static_cast<unsigned char>(before)) && !is_space(static_cast<unsigned char>(c))) out += c;
    before = c;
  }
  return out;
}

std::string without_spaces(std::string_view from) {
  std::string out;
  for (; !from.empty(); from.remove_prefix(decode(from).size)) {
    if (const auto next = decode(from); !is_space(next.code)) out += from.substr(0, next.size);
  }
  return out;
}

/// Wraps the text at spaces into lines of at most `width` bytes. A longer word is split only if `cuts` is true.
Result wrap(std::string_view from, std::int64_t width, std::string_view line_end, bool cuts, Context& context) {
  const auto size = static_cast<std::size_t>(std::max<std::int64_t>(width, 1));
  if (line_end.empty()) line_end = "\n";
  std::string out;
  while (from.size() > size) {
    if (out.size() > context.room()) return Context::too_much();
    if (from[0] == ' ') {
      from.remove_prefix(1);
      continue;
    }
    auto end = from.substr(0, size + 1).rfind(' ');
    const bool long_word = end == std::string_view::npos;
    if (long_word) end = cuts ? size : from.find(' ', size);
    if (end == std::string_view::npos) break;
    (out += from.substr(0, end)) += line_end;
    from.remove_prefix(end + (long_word && cuts ? 0 : 1));
  }
  return Value(out += from);
}

}  // namespace

void add_cases(Functions& out) {
  add(out, "upper", out.at("toUpper"));
  add(out, "lower", out.at("toLower"));
  add(out, "title", {{text}, nullptr, changed<title>});
  add(out, "untitle", {{text}, nullptr, changed<untitle>});
  add(out, "swapcase", {{text}, nullptr, changed<swap_case>});
  add(out, "snakecase", {{text}, nullptr, changed<joined_words<'_'>>});
  add(out, "kebabcase", {{text}, nullptr, changed<joined_words<'-'>>});
  add(out, "camelcase", {{text}, nullptr, changed<camel_case>});
  add(out, "initials", {{text}, nullptr, changed<initials>});
  add(out, "nospace", {{text}, nullptr, changed<without_spaces>});
  add(out, "wrap", {{integer, text}, nullptr, [](Arguments a, Context& c) {
                      return wrap(a[1].text(), a[0].integer(), "", false, c);
                    }});
  add(out, "wrapWith", {{integer, text, text}, nullptr, [](Arguments a, Context& c) {
                          return wrap(a[2].text(), a[0].integer(), a[1].text(), true, c);
                        }});
}

}  // namespace core::templates::sprig
