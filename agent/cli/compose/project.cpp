#include "agent/cli/compose/project.hpp"

#include <algorithm>
#include <array>

#include <fmt/format.h>
#include <re2/re2.h>

#include "core/base/text.hpp"
#include "core/describe/text.hpp"

namespace agent::cli::compose {

bool Project::has_errors() const { return std::ranges::count(findings, Finding::Level::error, &Finding::level) > 0; }

std::string Project::describe(const Finding& finding) const {
  constexpr std::array levels{"note", "warning", "error"};
  return fmt::format("{}{}: {}: {}", sources.at(finding.place.file).name,
                     finding.place.line > 0 ? fmt::format(":{}", finding.place.line) : "",
                     levels.at(static_cast<std::size_t>(finding.level)), finding.text);
}

std::filesystem::path Project::path(const Node& at, const std::string& written) const {
  const bool is_home = written.starts_with('~') && variables.contains("HOME");
  const auto whole = is_home ? std::filesystem::path(variables.at("HOME") + '/' + written.substr(1))
                             : sources.at(at.place.file).directory / written;
  return (whole / "").lexically_normal().parent_path();
}

std::nullopt_t Project::refuse(const Node& node, std::string_view wanted) {
  if (node) error(node, fmt::format("{} must be {}", node.key.empty() ? "this value" : node.key, wanted));
  return std::nullopt;
}

const Node& Project::get(const Node& map, std::string_view key) {
  if (map.kind != Node::Kind::map) refuse(map, "a mapping");
  return *read_.emplace(&map[key], false).first->first;
}

std::span<const Node> Project::each(const Node& node) {
  if (node.kind == Node::Kind::scalar) refuse(node, "a list or a mapping");
  for (const Node& child : node.children) read_.emplace(&child, false);
  return node.children;
}

const Node& Project::skip(const Node& map, std::string_view key) {
  read_[&map[key]] = true;
  return map[key];
}

std::string Project::text(const Node& node) {
  if (node.kind == Node::Kind::scalar) return node.text;
  refuse(node, "a string. Put quotes around one that contains \": \"");
  return "";
}

std::vector<std::string> Project::texts(const Node& node) {
  if (node.kind != Node::Kind::list) return node ? std::vector{text(node)} : std::vector<std::string>{};
  std::vector<std::string> out;
  out.reserve(node.children.size());
  for (const Node& item : node.children) out.push_back(text(item));
  return out;
}

bool Project::flag(const Node& node, bool otherwise) {
  const std::string word = core::base::lower_case(node.text);
  if (word == "true" || word == "y" || word == "yes" || word == "on") return true;
  if (word == "false" || word == "n" || word == "no" || word == "off") return false;
  refuse(node, "true or false");
  return otherwise;
}

std::optional<std::int64_t> Project::integer(const Node& node) {
  std::int64_t number = 0;
  static const RE2 whole(R"(\+?(-?\w+))");
  std::string digits = node.text;
  if (digits.starts_with("0o")) digits.erase(1, 1);
  return RE2::FullMatch(digits, whole, RE2::CRadix(&number)) ? std::optional(number) : refuse(node, "a whole number");
}

std::optional<std::int64_t> Project::bytes(const Node& node) {
  static const RE2 size(R"((\d{1,15}(?:\.\d+)?) ?(?:([kmgt])i?)?b?)");
  double number = 0;
  std::string unit;
  if (!RE2::FullMatch(core::base::lower_case(node.text), size, &number, &unit))
    return refuse(node, "a size such as 512m");
  const std::size_t power = unit.empty() ? 0 : std::string_view("kmgt").find(unit) + 1;
  return static_cast<std::int64_t>(std::min(number * static_cast<double>(std::int64_t{1} << (10 * power)), 1e15));
}

std::optional<core::Duration> Project::duration(const Node& node) {
  const auto time = core::describe::parse_duration(node.text);
  return time && *time >= core::Duration{} ? time : refuse(node, "a duration such as 1m30s");
}

std::vector<const Node*> Project::unread(const Node& node) const {
  std::vector<const Node*> out;
  for (const Node& child : node.children) {
    const auto found = read_.find(&child);
    if (found == read_.end() && node.kind == Node::Kind::map) {
      if (!child.key.starts_with("x-")) out.push_back(&child);
    } else if (found == read_.end() || !found->second) {
      std::ranges::copy(unread(child), std::back_inserter(out));
    }
  }
  return out;
}

}  // namespace agent::cli::compose
