// Go's text/template with the functions of consul-template: what the `template` blocks of job files and the command
// line's -t are written in. One pure function makes text of a template and of what is known.
//
//     const Files files(...);                                   // a Source: what has been read by now
//     auto outcome = render({.text = text, .environment = &environment, .now = now.wall, .source = &files});
//     if (!outcome) ...;                                        // broken for good: tell `outcome.error().message`
//     else if (auto* missing = std::get_if<Missing>(&*outcome)) // fetch these, then render again
//     else write(std::get<Rendered>(*outcome).text);
//
// A template is rendered again whenever one of `Rendered::used` changes, and for nothing else but the time.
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

/// What a template may take. The defaults are far above what people write, and are used up within seconds.
struct Limits {
  std::size_t output = std::size_t{64} << 20;  // bytes
  std::uint64_t steps = 20'000'000;            // actions, arguments, and each 16 bytes of text that functions make
  std::size_t depth = 400;                     // blocks and templates within each other
};

/// What a map gives for a key that it does not have.
enum class MissingKey {
  nothing,  // `<no value>`, and so do the fields of that: Go's default, and the command line's
  zero,     // the zero value of its elements: consul-template's default
  error,    // the rendering fails: `error_on_missing_key`
};

/// The functions that Nomad's clients refuse unless their `function_denylist` says otherwise.
std::span<const std::string> default_denylist();

struct Function;
using Functions = std::map<std::string, Function, std::less<>>;

struct Request {
  std::string_view text;
  /// How messages call the template. consul-template gives it no name.
  std::string_view name = "";
  /// Empty: `{{` and `}}`.
  std::string_view left_delimiter = "", right_delimiter = "";
  /// What `env` and its like see; none without it.
  const std::map<std::string, std::string>* environment = nullptr;
  /// What `timestamp` tells.
  WallTime now = {};
  MissingKey missing_key = MissingKey::zero;
  /// Functions that may not be called. A `*` stands for anything: "sprig_*".
  std::span<const std::string> denied = default_denylist();
  /// Where variables are looked for that name no namespace.
  std::string_view name_space = "default";
  /// Without it nothing can be read from outside.
  const Source* source = nullptr;
  /// The dot; nil in task templates.
  Value data = {};
  Limits limits = {};
  /// What can be called in place of consul-template's functions (function.hpp).
  const Functions* functions = nullptr;
  /// Gets how many of `limits.steps` were used; may be null.
  std::uint64_t* steps_taken = nullptr;
  /// Random numbers, salts and keys are derived from it, so they stay the same when the template is rendered again.
  /// Whoever lets users generate keys has to set it to bytes that nobody can guess.
  std::string_view secret = "";
};

struct Rendered {
  std::string text;
  std::vector<Dependency> used;  // in the order of their first use
};

/// Rendering came to its end, but without these its text would be wrong. More may turn up once they are there.
struct Missing {
  std::vector<Dependency> dependencies;
  std::vector<Dependency> used;  // those that were there, too
};

struct Error {
  enum class Stage { parse, execute };
  Stage stage = Stage::parse;
  std::size_t line = 1;
  std::size_t column = 0;  // in bytes from the line's beginning; 0 while parsing
  /// Go's words: `template: :3: function "x" not defined`. consul-template puts "parse: " or "execute: " before them.
  std::string message;
  bool is_over_budget = false;  // it takes more steps or output than `Limits` allow
};

/// The functions that `text` calls and that fail whatever a client allows: unknown ones, `plugin` and `writeToFile`.
/// Sorted, and ten at the most.
std::vector<std::string> lacking_functions(std::string_view text, std::string_view left_delimiter,
                                           std::string_view right_delimiter);

/// Never throws, reads nothing but its argument, and ends within the limits.
std::expected<std::variant<Rendered, Missing>, Error> render(const Request& request);

}  // namespace core::templates
