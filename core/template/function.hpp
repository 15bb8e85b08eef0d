// What templates can call. Each function is one row of a table: the types it takes, and what it does.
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

/// One rendering, as functions see it.
class Context {
 public:
  explicit Context(const Request& wanted) : request(wanted), steps_(wanted.limits.steps) {}

  const Request& request;
  std::vector<Dependency> used;  // and found
  std::vector<Dependency> missing;
  Map scratch;

  /// Takes from the steps; false once they are used up. Who makes much of little asks before making it.
  bool spend(std::uint64_t steps);
  bool spend_bytes(std::size_t bytes) { return bytes <= request.limits.output && spend(bytes / bytes_a_step); }
  std::uint64_t steps_left() const { return steps_; }
  /// The largest text that may be made now.
  std::size_t room() const;
  /// Whether another try cannot help, even when more is known.
  bool is_hopeless() const { return hopeless_; }
  static Fault too_much() { return Fault("the template takes too much time or memory"); }

  /// What the source knows. A dependency that is missing is noted, and reads as nothing.
  std::expected<std::optional<Value>, std::string> find(const Dependency& wanted);
  /// As find(), with `otherwise` for what is missing or does not exist.
  Result read(const Dependency& wanted, const Value& otherwise);
  void note_missing(const Dependency& wanted);
  /// Bytes that nobody can guess without Request::secret. Each call gives others, and so does another `purpose`.
  std::string draw(std::size_t size, std::string_view purpose);
  /// `words` without the values of Nomad's variables and Vault's secrets: messages are read by more people than secrets
  /// are.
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
  const Type* rest = nullptr;  // the type of any further arguments; none may be given without it
  Result (*call)(Arguments arguments, Context& context) = nullptr;
};

/// All functions but `and`, `or`, `call` and `executeTemplate`, which need the evaluator.
const Functions& functions();
/// Those that this request may call.
const Functions& functions(const Request& request);

// One for each file of functions/.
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
