#include "agent/cli/compose/variables.hpp"

#include <algorithm>

#include <fmt/format.h>
#include <re2/re2.h>

#include "core/base/text.hpp"

namespace agent::cli::compose {
namespace {

constexpr int max_nested_defaults = 32;

struct Expansion {
  Project& project;
  const Node& at;
  const Variables &first, &second;
  std::size_t& room;

  const std::string* find(const std::string& name) const {
    return first.contains(name) ? &first.at(name) : second.contains(name) ? &second.at(name) : nullptr;
  }

  std::string value_of(const std::string& name) const {
    const std::string* const value = find(name);
    if (value == nullptr) {
      project.warn(at, fmt::format("the variable {} is not set, so it is empty. Set it in .env", name));
      return "";
    }
    if (value->size() >= room) {
      if (std::exchange(room, 0) > 0) project.error(at, "the variables expand to more than 32 MiB");
      return "";
    }
    room -= value->size();
    return project.interpolated[at.place][name] = *value;
  }

  // `inside` is what stands between the braces.
  std::string braced(std::string_view inside, int depth) const {
    static const RE2 form(R"((?s)([A-Za-z_]\w*)(?:(:?)([-+?])(.*))?)");
    std::string name, colon, sign, rest;
    if (depth > max_nested_defaults ||
        !RE2::FullMatch({inside.data(), inside.size()}, form, &name, &colon, &sign, &rest)) {
      project.error(at, "\"${\" does not start a valid variable. For a dollar sign, write $$");
      return "";
    }
    const bool is_set = find(name) != nullptr && (colon.empty() || !find(name)->empty());
    if (sign == "+") return is_set ? expand(rest, depth + 1) : "";
    if (is_set || sign.empty()) return value_of(name);
    if (sign == "-") return expand(rest, depth + 1);
    project.error(at, fmt::format("the required variable {} has no value: {}", name,
                                  rest.empty() ? "set it in .env" : expand(rest, depth + 1)));
    return "";
  }

  std::string expand(std::string_view text, int depth = 0) const {
    static const RE2 bare(R"(([A-Za-z_]\w*))");
    std::string out, name;
    for (std::size_t dollar = 0; (dollar = text.find('$')) != std::string_view::npos;) {
      out += text.substr(0, dollar);
      text.remove_prefix(dollar + 1);
      if (re2::StringPiece rest(text.data(), text.size()); RE2::Consume(&rest, bare, &name)) {
        out += value_of(name);
        text.remove_prefix(name.size());
      } else if (text.starts_with('{')) {
        std::size_t end = 1;
        for (int open = 1; end < text.size() && (text[end] != '}' || --open > 0); ++end)
          open += text[end] == '{' ? 1 : 0;
        if (end == text.size()) return braced("", depth);
        out += braced(text.substr(1, end - 1), depth);
        text.remove_prefix(end + 1);
      } else {
        out += '$';
        if (text.starts_with('$')) text.remove_prefix(1);
      }
    }
    return out += text;
  }
};

// Resolves the escapes of a quoted value. An escaped dollar sign becomes "$$", for the interpolation that follows.
std::string unescaped(std::string_view text, char quote) {
  constexpr std::string_view letters = "abfnrtv\\", meanings = "\a\b\f\n\r\t\v\\";
  std::string out;
  for (std::size_t i = 0; i < text.size(); ++i) {
    if (text[i] != '\\') {
      out += text[i];
      continue;
    }
    const char next = text[++i];
    const auto octal = next == '0' && i + 3 < text.size()
                           ? core::base::parse_number<std::uint8_t>(text.substr(i + 1, 3), 8)
                           : std::nullopt;
    if (next == quote) {
      out += quote;
    } else if (quote == '"' && (octal || letters.contains(next))) {
      out += octal ? static_cast<char>(*octal) : meanings[letters.find(next)];
      i += octal ? 3 : 0;
    } else {
      out.append({quote == '"' && next == '$' ? '$' : '\\', next});
    }
  }
  return out;
}

}  // namespace

void interpolate(Project& project, Node& node, const Variables& variables, std::size_t& room) {
  for (Node& child : node.children) interpolate(project, child, variables, room);
  if (!node.text.contains('$')) return;
  node.text = Expansion{project, node, variables, variables, room}.expand(node.text);
  node.is_plain = false;
}

void read_env_file(Project& project, std::size_t file, std::string_view text, bool is_raw, const Variables& outer,
                   Variables& out, std::size_t& room) {
  static const RE2 blank(R"((?:[\s\x{85}\x{A0}]|#.*)*)"), raw(R"(([^=\s]+)(?:(=)(.*))?)");
  static const RE2 key(R"((?:export[ \t]+)?([\pL\pN_.\[\]-]+)[ \t\r\x{A0}]*(?:([=:])[ \t\r\x{A0}]*|\n|$))");
  static const RE2 quoted(R"((?s)("(?:[^"\\]|\\.)*"|'(?:[^'\\]|\\.)*'))"), line(R"(([^"'\n].*|(?m:$)))");
  re2::StringPiece rest(text.data(), text.size());
  Node at{.place = {file}};
  for (const char* counted = rest.data(); RE2::Consume(&rest, blank) && !rest.empty();) {
    at.place.line += static_cast<int>(std::count(counted, rest.data(), '\n'));
    counted = rest.data();
    std::string name, sign, value;
    if (is_raw ? !RE2::Consume(&rest, raw, &name, &sign, &value) : !RE2::Consume(&rest, key, &name, &sign))
      return project.error(at, "this line must be NAME=VALUE, or a comment");
    const Expansion expansion{project, at, outer, out, room};
    if (sign.empty()) {
      if (outer.contains(name)) out[name] = outer.at(name);
    } else if (is_raw) {
      out[name] = value.ends_with('\r') ? value.substr(0, value.size() - 1) : value;
    } else if (RE2::Consume(&rest, quoted, &value)) {
      const std::string inside = unescaped(std::string_view(value).substr(1, value.size() - 2), value[0]);
      out[name] = value[0] == '"' ? expansion.expand(inside) : inside;
    } else if (RE2::Consume(&rest, line, &value)) {
      out[name] = expansion.expand(core::base::trimmed(std::string_view(value).substr(0, value.find(" #"))));
    } else {
      return project.error(at, fmt::format("the value of {} has no closing quote", name));
    }
  }
}

}  // namespace agent::cli::compose
