// Parses URLs as Go does, so spaces and non-ASCII characters are accepted.
#pragma once

#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace core::artifact {

/// `scheme://user:password@host:port/path?query`. Components are kept verbatim, including escapes.
struct Url {
  std::string scheme;  // lowercase
  std::string user_info;
  std::string host;  // includes the port
  std::string path;
  std::vector<std::pair<std::string, std::string>> query;  // unescaped names and values, in order

  std::string text() const;
  std::string port() const;
};

/// Splits a URL into its components. Text without `scheme://` is parsed as a path with an empty scheme.
Url parse_url(std::string_view text);

/// Converts ASCII letters to lowercase.
std::string lowered(std::string_view text);
/// Returns the part after the last "/".
std::string_view base_name(std::string_view path);

std::string unescaped(std::string_view text, bool plus_is_space = false);
/// Percent-encodes everything except letters, digits and "-_.~".
std::string escaped(std::string_view text);
/// Percent-encodes only characters that are invalid in any URL: whitespace, controls, quotes and non-ASCII bytes.
std::string escaped_where_needed(std::string_view text);

/// Returns the URL for display, with passwords and keys replaced by "redacted".
std::string redacted(std::string_view url);

}  // namespace core::artifact
