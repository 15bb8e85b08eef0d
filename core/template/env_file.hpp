// Parses the output of a template with `env = true` into environment variables.
#pragma once

#include <cstddef>
#include <expected>
#include <map>
#include <string>
#include <string_view>

namespace core::templates {

struct EnvFileError {
  std::size_t line = 0;
  std::string message;  // same text as Nomad: "error on line 3: missing ="
};

/// Parses KEY=VALUE lines like Nomad. Empty lines, comment lines and an `export ` prefix are ignored. Single-quoted
/// values are literal, and double-quoted values allow JSON escapes. Outside quotes, # starts a comment. If a key
/// repeats, the last value wins.
std::expected<std::map<std::string, std::string>, EnvFileError> parse_env_file(std::string_view text);

}  // namespace core::templates
