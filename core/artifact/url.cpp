#include "core/artifact/url.hpp"
#include "core/base/text.hpp"
#include "core/base/url.hpp"

#include <algorithm>
#include <array>

namespace core::artifact {
namespace {

bool is_letter(char c) { return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z'); }
bool is_digit(char c) { return c >= '0' && c <= '9'; }

int hex_value(char c) {
  if (is_digit(c)) return c - '0';
  if (c >= 'a' && c <= 'f') return c - 'a' + 10;
  if (c >= 'A' && c <= 'F') return c - 'A' + 10;
  return -1;
}

void escape(std::string& out, char c) {
  constexpr std::string_view digits = "0123456789ABCDEF";
  const auto byte = static_cast<unsigned char>(c);
  out += {'%', digits[byte >> 4], digits[byte & 15]};
}

// Query parameters to redact: the git and S3 credentials that go-getter hides, and the signatures in signed cloud
// storage URLs, because a signature also grants access.
constexpr std::array secret_names{
    "sshkey", "aws_access_key_id", "aws_access_key_secret", "aws_access_token", "access_token", "private_token",
    "token",  "x-amz-signature",   "x-amz-security-token",  "x-goog-signature", "sig",          "signature"};

// The text before "://" must be a valid RFC 3986 scheme. Otherwise it is part of a path.
std::size_t end_of_scheme(std::string_view text) {
  const auto end = text.find("://");
  if (end == std::string_view::npos || end == 0 || !is_letter(text[0])) return 0;
  const auto fits = [](char c) { return is_letter(c) || is_digit(c) || c == '+' || c == '-' || c == '.'; };
  return std::ranges::all_of(text.substr(0, end), fits) ? end : 0;
}

}  // namespace

std::string lowered(std::string_view text) { return base::lower_case(text); }

std::string_view base_name(std::string_view path) { return path.substr(path.rfind('/') + 1); }

std::string unescaped(std::string_view text, bool plus_is_space) {
  std::string out;
  for (std::size_t i = 0; i < text.size(); ++i) {
    const bool whole = text[i] == '%' && i + 2 < text.size();
    const int high = whole ? hex_value(text[i + 1]) : -1;
    const int low = whole ? hex_value(text[i + 2]) : -1;
    if (high >= 0 && low >= 0) {
      out += static_cast<char>(high * 16 + low);
      i += 2;
    } else {
      out += plus_is_space && text[i] == '+' ? ' ' : text[i];
    }
  }
  return out;
}

std::string escaped(std::string_view text) { return base::url_escaped(text); }

std::string escaped_where_needed(std::string_view text) {
  std::string out;
  for (const char c : text)
    if (c > ' ' && c < 127 && std::string_view("\"<>\\^`{|}").find(c) == std::string_view::npos)
      out += c;
    else
      escape(out, c);
  return out;
}

Url parse_url(std::string_view text) {
  Url url;
  text = text.substr(0, text.find('#'));  // drop the fragment
  const auto question = text.find('?');
  std::string_view query = question == std::string_view::npos ? "" : text.substr(question + 1);
  text = text.substr(0, question);
  while (!query.empty()) {
    const auto one = query.substr(0, query.find('&'));
    query.remove_prefix(std::min(query.size(), one.size() + 1));
    const auto equals = one.find('=');
    if (!one.empty())
      url.query.emplace_back(unescaped(one.substr(0, equals), true),
                             equals == std::string_view::npos ? "" : unescaped(one.substr(equals + 1), true));
  }
  const auto scheme = end_of_scheme(text);
  if (scheme == 0) {
    url.path = text;
    return url;
  }
  url.scheme = lowered(text.substr(0, scheme));
  text.remove_prefix(scheme + 3);
  const auto slash = std::min(text.find('/'), text.size());
  const auto authority = text.substr(0, slash);
  url.path = text.substr(slash);
  const auto at = authority.rfind('@');
  url.user_info = at == std::string_view::npos ? "" : authority.substr(0, at);
  url.host = at == std::string_view::npos ? authority : authority.substr(at + 1);
  return url;
}

std::string Url::text() const {
  std::string out = scheme.empty() ? "" : scheme + "://";
  if (!user_info.empty()) out += user_info + '@';
  out += host + escaped_where_needed(path);
  char before = '?';
  for (const auto& [name, value] : query) {
    out += before + escaped(name) + '=' + escaped(value);
    before = '&';
  }
  return out;
}

std::string Url::port() const {
  const auto colon = host.rfind(':');
  const auto bracket = host.rfind(']');  // the end of an IPv6 address
  if (colon == std::string::npos || (bracket != std::string::npos && colon < bracket)) return "";
  return host.substr(colon + 1);
}

std::string redacted(std::string_view url) {
  constexpr std::string_view hidden = "redacted";
  // A forced protocol ("git::https://...") is recognized by its "::", which cannot occur in a scheme.
  const auto forced = url.find("::");
  const auto start = forced != std::string_view::npos && forced < url.find("://") ? forced + 2 : 0;
  const std::string_view prefix = url.substr(0, start);
  Url parts = parse_url(url.substr(start));
  if (const auto colon = parts.user_info.find(':'); colon != std::string::npos)
    parts.user_info = parts.user_info.substr(0, colon + 1).append(hidden);
  bool changed = false;
  for (auto& [name, value] : parts.query) {
    // The URL of a checksum file may have credentials of its own.
    const bool has_secret_url = name == "checksum" && value.find_first_of("?@") != std::string::npos;
    if (!has_secret_url && std::ranges::find(secret_names, lowered(name)) == secret_names.end()) continue;
    value = hidden;
    changed = true;
  }
  const auto question = url.find('?');
  if (!changed) {  // keep the original query text
    parts.query.clear();
    return std::string(prefix) + parts.text() +
           std::string(question == std::string_view::npos ? "" : url.substr(question));
  }
  return std::string(prefix) + parts.text();
}

}  // namespace core::artifact
