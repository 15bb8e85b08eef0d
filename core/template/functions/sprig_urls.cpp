// sprig's URL functions, which parse and join URLs like Go's net/url.
#include <algorithm>
#include <charconv>
#include <optional>

#include <fmt/format.h>
#include <re2/re2.h>

#include "core/template/functions/sprig.hpp"
#include "core/template/literal.hpp"
#include "core/template/unicode.hpp"

namespace core::templates::sprig {
namespace {

// The characters that each part of a URL leaves unescaped, besides letters, digits and "-_.~".
constexpr std::string_view plain_in_user = "$&+,;=";
constexpr std::string_view plain_in_host = "!$&'()*+,;=:[]<>\"";
constexpr std::string_view plain_in_path = "$&+,/:;=@";
constexpr std::string_view plain_in_fragment = "$&+,/:;=?@!()*";

std::string percent_encoded(std::string_view part, std::string_view plain) {
  std::string out;
  for (const char c : part) {
    const auto byte = static_cast<unsigned char>(c);
    const bool stays =
        byte < 0x80 && (is_letter(byte) || is_digit(byte) || std::string_view("-_.~").contains(c) || plain.contains(c));
    out += stays ? std::string(1, c) : fmt::format("%{:02X}", byte);
  }
  return out;
}

std::optional<std::string> percent_decoded(std::string_view part) {
  std::string out;
  for (std::size_t i = 0; i < part.size(); ++i) {
    unsigned byte = static_cast<unsigned char>(part[i]);
    if (byte == '%') {
      const char* const digits = part.data() + i + 1;
      if (i + 2 >= part.size() || std::from_chars(digits, digits + 2, byte, 16).ptr != digits + 2) return std::nullopt;
      i += 2;
    }
    out += static_cast<char>(byte);
  }
  return out;
}

// Normalizes the escaping of "user:password".
std::optional<std::string> uniform_user(std::string_view written) {
  const std::size_t colon = written.find(':');
  const auto name = percent_decoded(written.substr(0, colon));
  const auto password = percent_decoded(colon == std::string_view::npos ? "" : written.substr(colon + 1));
  if (!name || !password) return std::nullopt;
  return percent_encoded(*name, plain_in_user) +
         (colon == std::string_view::npos ? "" : ':' + percent_encoded(*password, plain_in_user));
}

Result url_parse(Arguments arguments, Context&) {
  static const re2::RE2 url_form(R"((?:([A-Za-z][A-Za-z0-9+.\-]*):)?([^?#]*)(?:\?([^#]*))?(?:#(.*))?)",
                                 re2::RE2::Latin1);
  static const re2::RE2 authority_form(R"(//(?:([^/ ]*)@)?((?:\[([^\]/]*)\]|([^/ \[]*?))(?::\d*)?)(/.*)?)",
                                       re2::RE2::Latin1);
  const std::string& url = arguments[0].text();
  std::string scheme, rest, query, fragment, opaque, user, host, in_brackets, hostname;
  bool is_valid = std::ranges::none_of(url, [](char c) { return static_cast<unsigned char>(c) < 0x20 || c == 0x7f; }) &&
                  re2::RE2::FullMatch(url, url_form, &scheme, &rest, &query, &fragment);
  std::string path = rest;
  if (rest.starts_with("//") && (!scheme.empty() || !rest.starts_with("///")))
    is_valid = is_valid && re2::RE2::FullMatch(rest, authority_form, &user, &host, &in_brackets, &hostname, &path) &&
               !hostname.contains(':');
  else if (!scheme.empty() && !rest.starts_with('/'))
    opaque.swap(path);
  else if (scheme.empty() && rest.substr(0, rest.find('/')).contains(':'))
    is_valid = false;
  const std::pair<std::string_view, std::optional<std::string>> parts[] = {
      {"scheme", lower(scheme)},
      {"host", percent_decoded(host)},
      {"hostname", percent_decoded(in_brackets + hostname)},
      {"path", percent_decoded(path)},
      {"query", query},
      {"opaque", opaque},
      {"fragment", percent_decoded(fragment)},
      {"userinfo", uniform_user(user)}};
  Map out;
  for (const auto& [name, part] : parts) {
    if (!is_valid || !part) return Fault("unable to parse url: parse " + quote(url) + ": invalid URL");
    out.set(name, Value(*part));
  }
  return Value(types::map, std::move(out));
}

Result url_join(Arguments arguments, Context&) {
  std::map<std::string_view, std::string> part;
  for (const std::string_view name : {"scheme", "host", "path", "query", "opaque", "fragment", "userinfo"}) {
    const Value* const found = arguments[0].map().find(name);
    if (found != nullptr && !found->is_text())
      return Fault(
          fmt::format("unable to parse {} key, must be of type string, but {} found", name, found->type().name));
    part[name] = found == nullptr ? "" : found->text();
  }
  const auto user = uniform_user(part["userinfo"]);
  if (!user) return Fault("unable to parse userinfo in dict: invalid URL escape");
  std::string out = part["scheme"].empty() ? "" : part["scheme"] + ':';
  if (part["opaque"].empty()) {
    const std::string path = percent_encoded(part["path"], plain_in_path);
    if (!part["host"].empty() || !user->empty() || (!out.empty() && !path.empty()))
      out += "//" + (user->empty() ? "" : *user + '@') + percent_encoded(part["host"], plain_in_host);
    if (!path.empty() && !path.starts_with('/') && !part["host"].empty()) out += '/';
    // Prevent a first path segment that contains a colon from being parsed as a scheme.
    if (out.empty() && path.substr(0, path.find('/')).contains(':')) out += "./";
    out += path;
  }
  out += part["opaque"];
  if (!part["query"].empty()) out += '?' + part["query"];
  if (!part["fragment"].empty()) out += '#' + percent_encoded(part["fragment"], plain_in_fragment);
  return Value(std::move(out));
}

}  // namespace

void add_urls(Functions& out) {
  add(out, "urlParse", {{text}, nullptr, url_parse});
  add(out, "urlJoin", {{map}, nullptr, url_join});
}

}  // namespace core::templates::sprig
