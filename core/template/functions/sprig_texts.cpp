// sprig's string functions: slicing, joining, quoting, encoding, regular expressions and paths.
#include <algorithm>

#include <fmt/format.h>

#include "core/template/base64.hpp"
#include "core/template/digest.hpp"
#include "core/template/functions/sprig.hpp"
#include "core/template/literal.hpp"
#include "core/template/regex.hpp"
#include "core/template/text.hpp"
#include "core/template/unicode.hpp"

namespace core::templates::sprig {
namespace {

Fault out_of_range() { return Fault("runtime error: slice bounds out of range"); }

Result repeat(Arguments arguments, Context& context) {
  const auto count = arguments[0].integer();
  const auto& what = arguments[1].text();
  if (count < 0) return Fault("strings: negative Repeat count");
  if (!what.empty() && static_cast<std::uint64_t>(count) > context.room() / what.size()) return Context::too_much();
  std::string out;
  for (std::int64_t i = 0; i < count && !what.empty(); ++i) out += what;
  return Value(std::move(out));
}

Result trunc(Arguments arguments, Context&) {
  const auto count = arguments[0].integer();
  const auto& all = arguments[1].text();
  const auto size = static_cast<std::int64_t>(all.size());
  if (count < 0 && count > -size) return Value(all.substr(static_cast<std::size_t>(size + count)));
  return Value(count >= 0 && count < size ? all.substr(0, static_cast<std::size_t>(count)) : all);
}

Result substr(Arguments arguments, Context&) {
  const auto& all = arguments[2].text();
  const auto size = static_cast<std::int64_t>(all.size());
  auto begin = arguments[0].integer();
  auto end = arguments[1].integer();
  if (begin < 0) {
    begin = 0;
  } else if (end < 0 || end > size) {
    end = size;
  }
  if (begin > end || end > size || end < 0) return out_of_range();
  return Value(all.substr(static_cast<std::size_t>(begin), static_cast<std::size_t>(end - begin)));
}

Result abbreviate(Arguments arguments, Context&) {
  const auto width = arguments[0].integer();
  const auto& all = arguments[1].text();
  if (width < 4 || static_cast<std::int64_t>(all.size()) <= width) return arguments[1];
  return Value(all.substr(0, static_cast<std::size_t>(width - 3)) + "...");
}

// Abbreviates to `width` bytes, including the ellipses, and keeps the byte at `offset` visible.
Result abbreviate_both(Arguments arguments, Context&) {
  const std::int64_t width = arguments[1].integer();
  const std::string& all = arguments[2].text();
  const std::int64_t size = std::ssize(all);
  if (width < 4 || (arguments[0].integer() > 0 && width < 7) || size <= width) return arguments[2];
  const auto part = [&](std::int64_t from, std::int64_t count) {
    return all.substr(static_cast<std::size_t>(from), static_cast<std::size_t>(count));
  };
  const std::int64_t offset = std::min(arguments[0].integer(), size - (width - 3));
  if (offset <= 4) return Value(part(0, width - 3) + "...");
  return Value("..." + (offset + width - 3 < size ? part(offset, width - 6) + "..." : part(offset, width - 3)));
}

// Computes the Adler-32 checksum (RFC 1950, section 8.2).
Result adler32(Arguments arguments, Context& context) {
  constexpr std::uint32_t modulus = 65521;
  if (!context.spend_bytes(arguments[0].text().size())) return Context::too_much();
  std::uint32_t low = 1, high = 0;
  for (const char byte : arguments[0].text()) {
    low = (low + static_cast<unsigned char>(byte)) % modulus;
    high = (high + low) % modulus;
  }
  return Value(std::to_string(high << 16U | low));
}

// Works like `regexMatch`, but returns false instead of an error if the regular expression is invalid.
Result matches_if_valid(Arguments arguments, Context& context) {
  const Result matches = functions().at("regexMatch").call(arguments, context);
  return matches || context.is_hopeless() ? matches : Result(Value(false));
}

template <bool begins_line>
Result indent(Arguments arguments, Context& context) {
  if (arguments[0].integer() < 0) return Fault("strings: negative Repeat count");
  const auto spaces = static_cast<std::uint64_t>(arguments[0].integer());
  if (spaces > context.room()) return Context::too_much();
  const std::string pad(spaces, ' ');
  return Value((begins_line ? "\n" : "") + pad + replace(arguments[1].text(), "\n", "\n" + pad, context.room()));
}

template <std::string (*quoted)(const Value&, const Context&)>
Result quote_all(Arguments arguments, Context& context) {
  std::string out;
  for (const auto& one : arguments) {
    if (one.is_nil()) continue;
    out += (out.empty() ? "" : " ") + quoted(one, context);
    if (out.size() > context.room()) return Context::too_much();
  }
  return Value(std::move(out));
}
std::string in_quotes(const Value& value, const Context& context) { return quote(text_of(value, context)); }
std::string in_single_quotes(const Value& value, const Context& context) { return "'" + text_of(value, context) + "'"; }

Result split_map(std::string_view all, std::string_view separator, std::size_t limit) {
  Map out;
  std::size_t number = 0;
  for (const auto& part : split(all, separator, limit)) out.set(fmt::format("_{}", number++), Value(part));
  return Value(types::text_map, std::move(out));
}

template <bool literal>
Result replace_matches(Arguments arguments, Context& context) {
  if (!context.spend(arguments[1].text().size())) return Context::too_much();
  auto out = regex_replace(arguments[0].text(), arguments[1].text(), arguments[2].text(), literal, context.room());
  if (!out) return Fault(out.error());
  return Value(std::move(*out));
}

template <std::expected<std::vector<std::string>, std::string> (*find)(std::string_view, std::string_view,
                                                                       std::int64_t)>
Result find_texts(Arguments arguments, Context& context) {
  if (!context.spend(arguments[1].text().size())) return Context::too_much();
  const auto out = find(arguments[0].text(), arguments[1].text(), arguments[2].integer());
  if (!out) return Fault(out.error());
  return Value::of_texts(*out);
}

Result quote_meta(Arguments arguments, Context&) {
  std::string out;
  for (const char c : arguments[0].text()) {
    if (std::string_view("\\.+*?()|[]{}^$").find(c) != std::string_view::npos) out += '\\';
    out += c;
  }
  return Value(std::move(out));
}

/// Removes `.`, `..` and repeated slashes from a path where possible.
std::string clean_path(std::string_view path) {
  const bool rooted = path.starts_with('/');
  std::vector<std::string> kept;
  for (const auto& part : split(path, "/")) {
    if (part.empty() || part == ".") continue;
    if (part != "..") {
      kept.push_back(part);
    } else if (!kept.empty() && kept.back() != "..") {
      kept.pop_back();
    } else if (!rooted) {
      kept.push_back(part);
    }
  }
  std::string out = rooted ? "/" : "";
  for (const auto& part : kept) out += (out.empty() || out == "/" ? "" : "/") + part;
  return out.empty() ? "." : out;
}

std::string base_name(std::string_view path) {
  if (path.empty()) return ".";
  while (path.ends_with('/')) path.remove_suffix(1);
  return path.empty() ? "/" : std::string(path.substr(path.rfind('/') + 1));
}
std::string folder_of(std::string_view path) { return clean_path(path.substr(0, path.rfind('/') + 1)); }
std::string extension(std::string_view path) {
  const auto name = path.substr(path.rfind('/') + 1);
  const auto dot = name.rfind('.');
  return dot == std::string_view::npos ? "" : std::string(name.substr(dot));
}

template <Digest algorithm>
Result digest(Arguments arguments, Context& context) {
  if (!context.spend_bytes(arguments[0].text().size())) return Context::too_much();
  return Value(hex_digest(algorithm, arguments[0].text()));
}

void add_cutting(Functions& out) {
  add(out, "trim", {{text}, nullptr, [](Arguments a, Context&) -> Result { return Value(trim_space(a[0].text())); }});
  const Function trim_all{{text, text}, nullptr, [](Arguments a, Context&) -> Result {
                            return Value(trim_any(a[1].text(), a[0].text(), true, true));
                          }};
  add(out, "trimAll", trim_all);
  add(out, "trimall", trim_all);
  add(out, "trimPrefix", out.at("trimPrefix"));
  add(out, "trimSuffix", out.at("trimSuffix"));
  add(out, "trunc", {{integer, text}, nullptr, trunc});
  add(out, "substr", {{integer, integer, text}, nullptr, substr});
  add(out, "abbrev", {{integer, text}, nullptr, abbreviate});
  add(out, "abbrevboth", {{integer, integer, text}, nullptr, abbreviate_both});
  add(out, "repeat", {{integer, text}, nullptr, repeat});
  add(out, "indent", {{integer, text}, nullptr, indent<false>});
  add(out, "nindent", {{integer, text}, nullptr, indent<true>});
  add(out, "replace", out.at("replaceAll"));
  add(out, "contains", {{text, text}, nullptr, [](Arguments a, Context&) -> Result {
                          return Value(a[1].text().find(a[0].text()) != std::string::npos);
                        }});
  add(out, "hasPrefix", {{text, text}, nullptr, [](Arguments a, Context&) -> Result {
                           return Value(a[1].text().starts_with(a[0].text()));
                         }});
  add(out, "hasSuffix", {{text, text}, nullptr, [](Arguments a, Context&) -> Result {
                           return Value(a[1].text().ends_with(a[0].text()));
                         }});
  add(out, "plural", {{text, text, integer}, nullptr, [](Arguments a, Context&) -> Result {
                        return a[2].integer() == 1 ? a[0] : a[1];
                      }});
}

void add_joining(Functions& out) {
  add(out, "quote", {{}, any, quote_all<in_quotes>});
  add(out, "squote", {{}, any, quote_all<in_single_quotes>});
  add(out, "cat", {{}, any, quote_all<text_of>});
  add(out, "toString", {{any}, nullptr, [](Arguments a, Context& c) -> Result { return Value(text_of(a[0], c)); }});
  add(out, "split", {{text, text}, nullptr, [](Arguments a, Context& c) -> Result {
                       if (!c.spend(a[1].text().size())) return Context::too_much();
                       return split_map(a[1].text(), a[0].text(), 0);
                     }});
  add(out, "splitn", {{text, integer, text}, nullptr, [](Arguments a, Context& c) -> Result {
                        if (!c.spend(a[2].text().size())) return Context::too_much();
                        const auto count = a[1].integer();
                        if (count == 0) return Value::zero(types::text_map);
                        return split_map(a[2].text(), a[0].text(), count < 0 ? 0 : static_cast<std::size_t>(count));
                      }});
  add(out, "splitList", {{text, text}, nullptr, [](Arguments a, Context& c) -> Result {
                           if (!c.spend(a[1].text().size())) return Context::too_much();
                           return Value::of_texts(split(a[1].text(), a[0].text()));
                         }});
}

void add_encoding(Functions& out) {
  add(out, "b64enc", out.at("base64Encode"));
  add(out, "b64dec", {{text}, nullptr, [](Arguments a, Context&) -> Result {
                        auto bytes = decode_base64(a[0].text(), Alphabet::standard);
                        return Value(bytes ? std::move(*bytes) : bytes.error());
                      }});
  add(out, "sha1sum", {{text}, nullptr, digest<Digest::sha1>});
  add(out, "sha256sum", {{text}, nullptr, digest<Digest::sha256>});
  add(out, "sha512sum", {{text}, nullptr, digest<Digest::sha512>});
  add(out, "adler32sum", {{text}, nullptr, adler32});
  add(out, "mustRegexMatch", out.at("regexMatch"));
  add(out, "regexMatch", {{text, text}, nullptr, matches_if_valid});
  add_with_must(out, "regexReplaceAll", {{text, text, text}, nullptr, replace_matches<false>});
  add_with_must(out, "regexReplaceAllLiteral", {{text, text, text}, nullptr, replace_matches<true>});
  add_with_must(out, "regexFindAll", {{text, text, integer}, nullptr, find_texts<regex_find>});
  add_with_must(out, "regexSplit", {{text, text, integer}, nullptr, find_texts<regex_split>});
  add_with_must(out, "regexFind", {{text, text}, nullptr, [](Arguments a, Context& c) -> Result {
                                     if (!c.spend(a[1].text().size())) return Context::too_much();
                                     const auto found = regex_find(a[0].text(), a[1].text(), 1);
                                     if (!found) return Fault(found.error());
                                     return Value(found->empty() ? "" : found->front());
                                   }});
  add(out, "regexQuoteMeta", {{text}, nullptr, quote_meta});
  for (const std::string prefix : {"", "os"}) {
    const auto name = [&](std::string_view plain) {
      return prefix.empty() ? std::string(plain)
                            : prefix + static_cast<char>(plain[0] - 'a' + 'A') + std::string(plain.substr(1));
    };
    add(out, name("base"), {{text}, nullptr, changed<base_name>});
    add(out, name("dir"), {{text}, nullptr, changed<folder_of>});
    add(out, name("clean"), {{text}, nullptr, changed<clean_path>});
    add(out, name("ext"), {{text}, nullptr, changed<extension>});
    add(out, name("isAbs"),
        {{text}, nullptr, [](Arguments a, Context&) -> Result { return Value(a[0].text().starts_with('/')); }});
  }
}

}  // namespace

void add_texts(Functions& out) {
  add_cutting(out);
  add_joining(out);
  add_encoding(out);
}

}  // namespace core::templates::sprig
