// Template functions. Each is a table entry with its parameter types and implementation.
#pragma once

#include <cstdint>
#include <expected>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "core/template/template.hpp"
#include "core/template/value.hpp"

namespace core::templates {

using Arguments = std::span<const Value>;
using Result = std::expected<Value, std::string>;
using Fault = std::unexpected<std::string>;

/// The state of one rendering that functions can access.
class Context {
 public:
  explicit Context(const Request& wanted) : request(wanted), steps_(wanted.limits.steps) {}

  const Request& request;
  std::vector<Dependency> used;  // dependencies that were read successfully
  std::vector<Dependency> missing;
  Map scratch;

  /// Deducts `steps` from the budget. Returns false if the budget is exceeded or is_hopeless() was already true. Call
  /// this before building a large result from a small input.
  bool spend(std::uint64_t steps);
  bool spend_bytes(std::size_t bytes) { return bytes <= request.limits.output && spend(bytes / bytes_a_step); }
  std::uint64_t steps_left() const { return steps_; }
  /// Returns the maximum string size, in bytes, that the remaining budget allows.
  std::size_t room() const;
  /// Returns true if rendering would fail again even after the missing dependencies have been fetched.
  bool is_hopeless() const { return hopeless_; }
  static Fault too_much() { return Fault("the template takes too much time or memory"); }

  /// Looks up a dependency in the request's Source. If it has not been fetched yet, adds it to `missing` and returns
  /// nullopt.
  std::expected<std::optional<Value>, std::string> find(const Dependency& wanted);
  /// Like find(), but returns `otherwise` if the dependency has not been fetched yet or does not exist.
  Result read(const Dependency& wanted, const Value& otherwise);
  void note_missing(const Dependency& wanted);
  /// Returns pseudorandom bytes derived from Request::secret. They differ for each call and each `purpose`.
  std::string draw(std::size_t size, std::string_view purpose);
  /// Removes the values of Nomad variables and Vault secrets from `words`, because users who may not read those secrets
  /// can still see error messages.
  std::string redacted(std::string words) const;

 private:
  static constexpr std::size_t bytes_a_step = 16;
  std::vector<std::string> secrets_;
  std::set<std::string> used_names_;
  std::set<std::string> missing_names_;
  std::uint64_t steps_;
  std::uint64_t draws_ = 0;
  bool hopeless_ = false;
};

struct Function {
  std::vector<const Type*> parameters;
  const Type* rest = nullptr;  // type of the variadic arguments; null if the function has none
  Result (*call)(Arguments arguments, Context& context) = nullptr;
};

/// Returns the table of template functions. `and`, `or`, `call` and `executeTemplate` are implemented in the evaluator
/// instead.
const Functions& functions();
/// The functions available to this request.
const Functions& functions(const Request& request);

// Each of these adds the template functions of one file in functions/ to the table.
void add_go_functions(Functions& out);
void add_comparisons(Functions& out);
void add_text_functions(Functions& out);
void add_parsers(Functions& out);
void add_encoders(Functions& out);
void add_arithmetic(Functions& out);
void add_collections(Functions& out);
void add_sources(Functions& out);
void add_services(Functions& out);
void add_debug_functions(Functions& out);
void add_sprig_functions(Functions& out);

}  // namespace core::templates
