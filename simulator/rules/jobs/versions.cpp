#include "simulator/rules/jobs/versions.hpp"

#include <algorithm>
#include <array>
#include <compare>
#include <cstddef>
#include <string_view>
#include <tuple>
#include <vector>

#include <re2/re2.h>

namespace simulator::promises {
namespace {

// Sort key of one prerelease identifier. Numeric identifiers sort before alphanumeric ones and are ordered by value.
using Identifier = std::tuple<bool, std::size_t, std::string>;

struct Release {
  std::array<int, 3> numbers{};
  std::size_t written = 0;
  bool has_dash = false;
  std::vector<Identifier> prerelease;
};

std::optional<Release> release_of(const std::string& text) {
  static const re2::RE2 pattern(
      R"(v?(\d{1,9})(?:\.(\d{1,9}))?(?:\.(\d{1,9}))?(?:(-?)([a-z][a-z0-9]*(?:\.[a-z0-9]+)*))?(?:\+[a-z0-9]+(?:\.[a-z0-9]+)*)?)");
  std::array<std::string, 3> numbers;
  std::string dash;
  std::string prerelease;
  if (!re2::RE2::FullMatch(text, pattern, numbers.data(), &numbers[1], &numbers[2], &dash, &prerelease))
    return std::nullopt;
  Release out;
  out.has_dash = !dash.empty();
  for (const std::string& number : numbers)
    if (!number.empty()) out.numbers.at(out.written++) = std::stoi(number);
  static const re2::RE2 identifier(R"(([a-z0-9]+)\.?)");
  re2::StringPiece rest(prerelease);
  for (std::string one; re2::RE2::Consume(&rest, identifier, &one);) {
    const bool is_word = one.find_first_not_of("0123456789") != std::string::npos;
    out.prerelease.emplace_back(is_word, is_word ? 0 : one.size(), one);
  }
  return out;
}

std::strong_ordering order_of(const Release& one, const Release& other) {
  if (one.numbers != other.numbers) return one.numbers <=> other.numbers;
  if (one.prerelease.empty() || other.prerelease.empty()) return one.prerelease.empty() <=> other.prerelease.empty();
  return one.prerelease <=> other.prerelease;
}

bool is_in_range(const Release& release, std::string_view comparison, const Release& bound, bool is_semver) {
  const std::strong_ordering order = order_of(release, bound);
  if (comparison.empty() || comparison == "=") return std::is_eq(order);
  if (comparison == "!=") return std::is_neq(order);
  const bool is_named = !bound.prerelease.empty() && release.numbers == bound.numbers;
  if (!is_semver && !release.prerelease.empty() && !is_named) return false;
  if (comparison == "~>")
    return std::is_gteq(order) && release.prerelease.empty() == bound.prerelease.empty() &&
           std::equal(bound.numbers.begin(), bound.numbers.begin() + (bound.written - 1), release.numbers.begin());
  return std::is_eq(order) ? comparison.ends_with('=') : comparison.starts_with(std::is_lt(order) ? '<' : '>');
}

}  // namespace

std::optional<bool> is_in_ranges(const std::string& version, const std::string& ranges, bool is_semver) {
  if (version.find_first_of("0123456789") == std::string::npos) return false;
  const auto release = release_of(version);
  if (!release) return std::nullopt;
  if (is_semver && !release->prerelease.empty() && !release->has_dash) return false;
  static const re2::RE2 range(R"( *(!=|>=|<=|~>|=|>|<|) *([^ ,]+) *,?)");
  re2::StringPiece rest(ranges);
  bool is_in_all = true;
  for (std::string comparison, text; re2::RE2::Consume(&rest, range, &comparison, &text);) {
    const auto bound = release_of(text);
    if (!bound) return std::nullopt;
    // The manual does not say how "beta" and "beta.2" are ordered.
    const std::size_t ours = release->prerelease.size();
    const std::size_t theirs = bound->prerelease.size();
    if (ours != theirs && std::min(ours, theirs) > 0) return std::nullopt;
    is_in_all = is_in_all && is_in_range(*release, comparison, *bound, is_semver);
  }
  return is_in_all;
}

}  // namespace simulator::promises
