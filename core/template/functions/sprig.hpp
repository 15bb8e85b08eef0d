// Helpers shared by the sprig functions, including sprig's conversions to strings and numbers.
#pragma once

#include <cstdint>
#include <string>

#include "core/template/function.hpp"

namespace core::templates::sprig {

// Short names for the most common parameter types.
inline constexpr const Type* any = &types::any;
inline constexpr const Type* text = &types::text;
inline constexpr const Type* integer = &types::integer;
inline constexpr const Type* map = &types::map;

/// Returns a string unchanged and formats any other value with %v.
std::string text_of(const Value& value, const Context& context);
/// Converts a value to an integer. Returns 0 for non-numeric values. Strings may have a base prefix such as 0x.
std::int64_t integer_of(const Value& value);
double real_of(const Value& value);

/// Wraps a string transformation as a template function.
template <std::string (*change)(std::string_view)>
Result changed(Arguments arguments, Context&) {
  return Value(change(arguments[0].text()));
}

/// Adds a function to the table, with "sprig_" prepended to its name.
inline void add(Functions& out, std::string_view name, Function function) {
  out["sprig_" + std::string(name)] = std::move(function);
}
/// Adds a function and its `must` variant, such as `first` and `mustFirst`. Unlike in sprig, both variants return
/// errors.
inline void add_with_must(Functions& out, const std::string& name, const Function& function) {
  add(out, name, function);
  add(out, "must" + std::string(1, static_cast<char>(name[0] - 'a' + 'A')) + name.substr(1), function);
}

void add_texts(Functions& out);
void add_cases(Functions& out);
void add_lists(Functions& out);
void add_maps(Functions& out);
void add_numbers(Functions& out);
void add_values(Functions& out);
void add_dates(Functions& out);
void add_urls(Functions& out);
void add_versions(Functions& out);
void add_secrets(Functions& out);
void add_certificates(Functions& out);

/// The result type of `sprig_semver`.
inline constexpr Type semver_type{Type::Kind::record, "*semver.Version"};
const Functions& semver_methods();

}  // namespace core::templates::sprig
