#include "simulator/scenario/yaml.hpp"

#include <cmath>

#include <fmt/format.h>

#include "agent/cli/yaml.hpp"
#include "core/base/text.hpp"

namespace simulator::yaml {
namespace {

using agent::cli::yaml::Node;

Place place_of(const agent::cli::yaml::Place& place) { return {place.line, place.column, place.file}; }

// A list or a mapping begins where its first part does.
Value value_of(const Node& node) {
  if (node.kind == Node::Kind::list) {
    List list;
    for (const Node& item : node.children) list.push_back(value_of(item));
    return {list.empty() ? place_of(node.place) : list.front().place, std::move(list)};
  }
  if (node.kind != Node::Kind::map) return {place_of(node.place), node.text};
  Map map;
  for (const Node& entry : node.children) map.push_back({{place_of(entry.key_place), entry.key}, value_of(entry)});
  return {map.empty() ? place_of(node.place) : map.front().first.place, std::move(map)};
}

}  // namespace

std::string Value::describe() const {
  constexpr std::size_t longest = 60;
  if (list() != nullptr) return "a list";
  if (map() != nullptr) return "a mapping";
  if (scalar()->empty()) return "nothing";
  if (scalar()->size() > longest) return fmt::format("\"{}...\"", scalar()->substr(0, longest));
  return fmt::format("\"{}\"", *scalar());
}

std::expected<Value, Problem> parse(std::string_view bytes, std::size_t file) {
  if (bytes.size() > max_bytes)
    return std::unexpected(Problem{{1, 1, file}, "a file of more than 128 KiB", "a scenario of at most 128 KiB", ""});
  // Keys and long strings have a weight, too.
  const auto documents = agent::cli::yaml::parse(std::string(bytes), file, {3 * max_values, max_depth});
  if (!documents)
    return std::unexpected(
        Problem{place_of(documents.error().place), documents.error().found, documents.error().wanted, ""});
  if (documents->empty()) return std::unexpected(Problem{{1, 1, file}, "nothing", "a scenario", ""});
  if (documents->size() > 1)
    return std::unexpected(Problem{value_of((*documents)[1]).place, "a second document", "one scenario per file", ""});
  return value_of(documents->front());
}

std::optional<bool> boolean(std::string_view text) {
  if (text == "true" || text == "True" || text == "TRUE") return true;
  if (text == "false" || text == "False" || text == "FALSE") return false;
  return std::nullopt;
}

std::optional<std::int64_t> integer(std::string_view text) {
  const int base = text.starts_with("0x") ? 16 : text.starts_with("0o") ? 8 : 10;
  const std::size_t prefix = base != 10 ? 2 : text.starts_with('+') ? 1 : 0;
  const auto number = core::base::parse_number<std::int64_t>(text.substr(prefix), base);
  return number && (prefix == 0 || *number >= 0) ? number : std::nullopt;
}

std::optional<double> floating(std::string_view text) {
  if (text.starts_with('+') && !text.starts_with("+-")) text.remove_prefix(1);
  const auto number = core::base::parse_number<double>(text);
  return number && std::isfinite(*number) ? number : std::nullopt;
}

}  // namespace simulator::yaml
