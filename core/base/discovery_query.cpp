#include "core/base/discovery_query.hpp"

#include <algorithm>
#include <optional>

namespace core::base {
namespace {

constexpr std::string_view exec_prefix = "exec=";
constexpr std::string_view query_blanks = " \t\r\n";

void skip_query_blanks(std::string_view& text) {
  text.remove_prefix(std::min(text.find_first_not_of(query_blanks), text.size()));
}

// Consumes one key or value from the front of `text`. Returns nullopt if a quote is not closed.
std::optional<std::string> take_query_word(std::string_view& text, bool is_key) {
  skip_query_blanks(text);
  const bool quoted = text.starts_with('"');
  std::string word;
  std::size_t at = quoted ? 1 : 0;
  for (; at < text.size(); ++at) {
    if (quoted ? text[at] == '"' : query_blanks.contains(text[at]) || (is_key && text[at] == '=')) break;
    if (quoted && text[at] == '\\' && at + 1 < text.size()) ++at;
    word += text[at];
  }
  if (quoted && at++ == text.size()) return std::nullopt;
  text.remove_prefix(at);
  skip_query_blanks(text);
  return word;
}

}  // namespace

bool is_discovery_query(std::string_view text) { return text.starts_with(exec_prefix) || text.contains("provider="); }

std::expected<DiscoveryQuery, std::string> DiscoveryQuery::parse(std::string_view text) {
  if (text.starts_with(exec_prefix)) {
    text.remove_prefix(exec_prefix.size());
    skip_query_blanks(text);
    if (text.empty()) return std::unexpected("exec= requires a command");
    return DiscoveryQuery{"exec", {{"command", std::string(text)}}};
  }
  DiscoveryQuery out;
  while (!text.empty()) {
    const auto key = take_query_word(text, true);
    if (!key || key->empty() || !text.starts_with('='))
      return std::unexpected("argument " + std::to_string(out.arguments.size() + 1) +
                             " is not in key=value form; a value with spaces needs double quotes");
    text.remove_prefix(1);
    if (text.empty()) return std::unexpected(*key + " has no value");
    const auto value = take_query_word(text, false);
    if (!value) return std::unexpected("the quote after " + *key + "= is not closed");
    if (!out.arguments.emplace(*key, *value).second) return std::unexpected(*key + " is given twice");
  }
  out.provider = out.get("provider");
  if (out.provider.empty()) return std::unexpected("provider= is required");
  out.arguments.erase("provider");
  return out;
}

std::string DiscoveryQuery::get(std::string_view key, std::string_view otherwise) const {
  const auto found = arguments.find(key);
  return found == arguments.end() ? std::string(otherwise) : found->second;
}

}  // namespace core::base
