// Go's text/template with the functions of consul-template, used by `template` blocks and the CLI's -t flag. render()
// is a pure function of the template and the data fetched so far.
//
//     const Files files(...);                                   // a Source with the data fetched so far
//     auto outcome = render({.text = text, .environment = &environment, .now = now.wall, .source = &files});
//     if (!outcome) ...;                                        // permanent: report `outcome.error().message`
//     else if (auto* missing = std::get_if<Missing>(&*outcome)) // fetch these, then render again
//     else write(std::get<Rendered>(*outcome).text);
//
// Render again whenever a dependency in `Rendered::used` changes. The only other input that changes is the time.
//
// The namespace is `core::templates`, since `template` is a keyword.
#pragma once

#include <cstddef>
#include <cstdint>
#include <expected>
#include <map>
#include <span>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "core/base/time.hpp"
#include "core/template/source.hpp"
#include "core/template/value.hpp"

namespace core::templates {

/// Resource limits for one rendering. The defaults far exceed normal use, and stop a runaway template within seconds.
struct Limits {
  std::size_t output = std::size_t{64} << 20;  // bytes
  std::uint64_t steps = 20'000'000;            // each action, argument and 16 bytes of function output costs a step
  std::size_t depth = 400;                     // maximum nesting depth of blocks and template calls
};

/// The result of looking up a missing map key.
enum class MissingKey {
  nothing,  // the key and any field of it print as `<no value>`; the default in Go and the CLI
  zero,     // the zero value of the map's element type; the default in consul-template
  error,    // rendering fails; selected by `error_on_missing_key`
};

/// The default `function_denylist` of Nomad clients.
std::span<const std::string> default_denylist();

struct Function;
using Functions = std::map<std::string, Function, std::less<>>;

struct Request {
  std::string_view text;
  /// The template's name in error messages. It is empty in consul-template.
  std::string_view name = "";
  /// If empty, these default to `{{` and `}}`.
  std::string_view left_delimiter = "", right_delimiter = "";
  /// The variables for `env` and related functions. Null means none.
  const std::map<std::string, std::string>* environment = nullptr;
  /// The time that `timestamp` returns.
  WallTime now = {};
  MissingKey missing_key = MissingKey::zero;
  /// Functions that may not be called. `*` is a wildcard, as in "sprig_*".
  std::span<const std::string> denied = default_denylist();
  /// The default namespace for Nomad variables.
  std::string_view name_space = "default";
  /// If null, the template cannot read external data.
  const Source* source = nullptr;
  /// The initial value of dot (`.`). It is nil in task templates.
  Value data = {};
  Limits limits = {};
  /// If set, replaces consul-template's functions (function.hpp).
  const Functions* functions = nullptr;
  /// If not null, receives the number of steps used.
  std::uint64_t* steps_taken = nullptr;
  /// The seed for random numbers, salts and keys, so that they stay the same when the template is rendered again. It
  /// must be unpredictable if templates may generate keys.
  std::string_view secret = "";
};

struct Rendered {
  std::string text;
  std::vector<Dependency> used;  // in the order of their first use
};

/// The template needs dependencies that have not been fetched. The next rendering may discover more.
struct Missing {
  std::vector<Dependency> dependencies;
  std::vector<Dependency> used;  // the dependencies that were available
};

struct Error {
  enum class Stage { parse, execute };
  Stage stage = Stage::parse;
  std::size_t line = 1;
  std::size_t column = 0;  // byte offset in the line; 0 for parse errors
  /// Go's message, such as `template: :3: function "x" not defined`. consul-template prefixes "parse: " or "execute: ".
  std::string message;
  // True if the step budget ran out, or a function's result would have exceeded the size limit.
  bool is_over_budget = false;
};

/// Returns the sorted names of up to ten unsupported functions that `text` calls. Unknown functions, `plugin` and
/// `writeToFile` fail on every client.
std::vector<std::string> lacking_functions(std::string_view text, std::string_view left_delimiter,
                                           std::string_view right_delimiter);

/// Renders the template within `request.limits`. Reads no input other than `request`, and returns errors instead of
/// throwing.
std::expected<std::variant<Rendered, Missing>, Error> render(const Request& request);

}  // namespace core::templates
