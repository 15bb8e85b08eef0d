// sprig's semantic versions and constraints, compatible with Masterminds/semver 3.
#include <algorithm>
#include <array>
#include <compare>
#include <optional>

#include <fmt/format.h>
#include <re2/re2.h>

#include "core/template/functions/sprig.hpp"
#include "core/template/literal.hpp"
#include "core/template/text.hpp"

namespace core::templates::sprig {
namespace {

struct Version {
  std::array<std::uint64_t, 3> numbers{};
  std::string prerelease, metadata;
  std::size_t given = 3;  // in a constraint, the number of components before a wildcard or the end
};

constexpr const char* version_suffix =
    R"((?:-([0-9A-Za-z\-]+(?:\.[0-9A-Za-z\-]+)*))?(?:\+([0-9A-Za-z\-]+(?:\.[0-9A-Za-z\-]+)*))?)";

std::optional<Version> read_version(const std::string& written, bool in_constraint) {
  static const re2::RE2 form(std::string(R"(v?([0-9xX*]+)(?:\.([0-9xX*]+))?(?:\.([0-9xX*]+))?)") + version_suffix);
  Version out;
  std::array<std::string, 3> parts;
  if (!re2::RE2::FullMatch(written, form, parts.data(), &parts[1], &parts[2], &out.prerelease, &out.metadata))
    return std::nullopt;
  for (out.given = 0; out.given < parts.size(); ++out.given) {
    const std::string& part = parts[out.given];
    if (part.empty() || (in_constraint && (part == "x" || part == "X" || part == "*"))) break;
    const auto number = read_natural(part, 10);
    if (!number) return std::nullopt;
    out.numbers[out.given] = *number;
  }
  return out;
}

// A release sorts after its prereleases. Numeric prerelease identifiers compare as numbers and sort before non-numeric
// ones.
std::strong_ordering version_order(const Version& left, const Version& right) {
  if (left.numbers != right.numbers) return left.numbers <=> right.numbers;
  if (left.prerelease.empty() || right.prerelease.empty()) return left.prerelease.empty() <=> right.prerelease.empty();
  const auto parts_of = [](const std::string& prerelease) {
    std::vector<std::pair<std::string, std::uint64_t>> out;
    for (const std::string& part : split(prerelease, ".")) {
      const auto number = read_natural(part, 10);
      out.emplace_back(number ? "" : part, number.value_or(0));
    }
    return out;
  };
  return parts_of(left.prerelease) <=> parts_of(right.prerelease);
}

bool satisfies(const Version& version, std::string_view operation, const Version& bound) {
  const std::strong_ordering order = version_order(version, bound);
  // Compares only the first `count` components.
  const auto by_first = [&](std::size_t count) {
    return std::lexicographical_compare_three_way(version.numbers.begin(), version.numbers.begin() + count,
                                                  bound.numbers.begin(), bound.numbers.begin() + count);
  };
  const bool is_exact = bound.given == 3;
  if (operation == "<") return order < 0;
  if (operation == ">=" || operation == "=>") return order >= 0;
  if (operation == ">") return is_exact || bound.given == 0 ? order > 0 : by_first(bound.given) > 0;
  if (operation == "<=" || operation == "=<") return is_exact ? order <= 0 : by_first(bound.given == 1 ? 1 : 2) <= 0;
  if (operation == "!=") {
    if (is_exact || bound.given == 0) return order != 0;
    return by_first(bound.given) != 0 || (bound.given == 2 && version.prerelease != bound.prerelease);
  }
  if (operation == "^") {
    const std::size_t fixed = bound.numbers[0] > 0 || bound.given == 1   ? 1
                              : bound.numbers[1] > 0 || bound.given == 2 ? 2
                                                                         : 3;
    return order >= 0 && by_first(fixed) == 0;
  }
  if (is_exact && !operation.starts_with('~')) return order == 0;
  const bool is_any = bound.numbers == std::array<std::uint64_t, 3>{} && (is_exact || bound.given == 0);
  return order >= 0 && (is_any || by_first(bound.given == 1 ? 1 : 2) == 0);
}

// Whether the version satisfies all constraints, such as ">= 1.2, < 2" or "1.2 - 1.4". Returns nullopt on a syntax
// error.
std::optional<bool> satisfies_all(const Version& version, std::string written) {
  static const re2::RE2 range(R"(([^\s,]+)\s+-\s+([^\s,]+))");
  static const re2::RE2 next(R"(\s*(!=|>=|=>|<=|=<|~>|[=<>~^]|)\s*([^\s,]+)\s*,?\s*)");
  re2::RE2::GlobalReplace(&written, range, R"(>= \1, <= \2)");
  re2::StringPiece rest(written);
  bool holds = true;
  bool allows_prereleases = false;
  do {
    std::string operation, bound_text;
    if (!re2::RE2::Consume(&rest, next, &operation, &bound_text)) return std::nullopt;
    const auto bound = read_version(bound_text, true);
    if (!bound) return std::nullopt;
    holds = holds && satisfies(version, operation, *bound);
    allows_prereleases = allows_prereleases || !bound->prerelease.empty();
  } while (!rest.empty());
  return holds && (allows_prereleases || version.prerelease.empty());
}

Result semver_compare(Arguments arguments, Context& context) {
  if (!context.spend(arguments[0].text().size() * (1 + arguments[1].text().size() / 16))) return Context::too_much();
  const auto version = read_version(arguments[1].text(), false);
  bool holds = false;
  for (const std::string& alternative : split(arguments[0].text(), "||")) {
    const auto satisfied = satisfies_all(version.value_or(Version{}), alternative);
    if (!satisfied) return Fault("improper constraint: " + alternative);
    holds = holds || *satisfied;
  }
  if (!version) return Fault("invalid semantic version");
  return Value(holds);
}

Value version_value(const Version& version, const std::string& original) {
  std::string shown = fmt::format("{}.{}.{}", version.numbers[0], version.numbers[1], version.numbers[2]);
  if (!version.prerelease.empty()) shown += '-' + version.prerelease;
  if (!version.metadata.empty()) shown += '+' + version.metadata;
  return {semver_type, Record{.printed = shown,
                              .methods = {{"Major", Value(version.numbers[0])},
                                          {"Minor", Value(version.numbers[1])},
                                          {"Patch", Value(version.numbers[2])},
                                          {"Prerelease", Value(version.prerelease)},
                                          {"Metadata", Value(version.metadata)},
                                          {"Original", Value(original.empty() ? shown : original)},
                                          {"String", Value(shown)}}}};
}

Result semver(Arguments arguments, Context&) {
  const auto version = read_version(arguments[0].text(), false);
  if (!version) return Fault("invalid semantic version");
  return version_value(*version, arguments[0].text());
}

Version version_in(const Value& value) { return *read_version(*value.record().printed, false); }

std::strong_ordering order_of_two(Arguments in) { return version_order(version_in(in[0]), version_in(in[1])); }

// Increments the major, minor or patch number. Incrementing the patch of a prerelease only removes the prerelease
// suffix, so 1.2.3-rc1 becomes 1.2.3.
template <std::size_t place>
Result increased(Arguments arguments, Context&) {
  const Version before = version_in(arguments[0]);
  Version out;
  std::copy_n(before.numbers.begin(), place + 1, out.numbers.begin());
  if (place < 2 || before.prerelease.empty()) ++out.numbers[place];
  return version_value(out, "");
}

}  // namespace

const Functions& semver_methods() {
  const auto comparing = [](Result (*call)(Arguments, Context&)) { return Function{{&semver_type}, nullptr, call}; };
  static const Functions all{
      {"Compare", comparing([](Arguments a, Context&) -> Result {
         return Value(std::int64_t{order_of_two(a) < 0 ? -1 : order_of_two(a) > 0 ? 1 : 0});
       })},
      {"Equal", comparing([](Arguments a, Context&) -> Result { return Value(order_of_two(a) == 0); })},
      {"LessThan", comparing([](Arguments a, Context&) -> Result { return Value(order_of_two(a) < 0); })},
      {"LessThanEqual", comparing([](Arguments a, Context&) -> Result { return Value(order_of_two(a) <= 0); })},
      {"GreaterThan", comparing([](Arguments a, Context&) -> Result { return Value(order_of_two(a) > 0); })},
      {"GreaterThanEqual", comparing([](Arguments a, Context&) -> Result { return Value(order_of_two(a) >= 0); })},
      {"IncMajor", {{}, nullptr, increased<0>}},
      {"IncMinor", {{}, nullptr, increased<1>}},
      {"IncPatch", {{}, nullptr, increased<2>}}};
  return all;
}

void add_versions(Functions& out) {
  add(out, "semver", {{text}, nullptr, semver});
  add(out, "semverCompare", {{text, text}, nullptr, semver_compare});
}

}  // namespace core::templates::sprig
