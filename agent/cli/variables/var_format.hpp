// Formats variables for output.
#pragma once

#include <cstdint>
#include <string>

#include "agent/cli/call.hpp"

namespace agent::cli {

inline constexpr const char* no_wildcard = R"(The wildcard namespace ("*") is not valid for this command.)";

/// The -out and -template flags of the commands that print a variable.
struct VarOutput {
  std::string form;  // value of -out: table, json, hcl, go-template or none
  std::string text;  // value of -template

  void add_to(Call& call, const std::string& on_a_terminal);
  /// Returns an error message if the flags are invalid, or "".
  std::string mistake() const;
  /// Prints the variable and returns the exit code.
  int print(Call& call, const Json& variable) const;
};

/// Returns a variable's path as the servers store it: without spaces and slashes at either end.
std::string plain_path(std::string_view written);
/// Returns the route of the variable, whose path need not be plain.
std::string var_path(const std::string& written);
/// Returns JSON with two-space indentation and the same field order as Nomad's CLI.
std::string var_json(const Json& variable);
std::string var_hcl(const Json& variable);
std::string format_var(const Json& variable, const Paint& paint);
/// Prints a check-and-set conflict. Always returns 1.
int tell_var_conflict(Call& call, std::uint64_t index, const std::string& body);

}  // namespace agent::cli
