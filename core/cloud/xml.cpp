#include "core/cloud/xml.hpp"

#include <algorithm>
#include <charconv>
#include <cstdint>
#include <utility>

#include "core/hcl/utf8.hpp"

namespace core::cloud {
namespace {

// Decodes a character reference, such as "&#34;" or "&#xE9;", at the start of `text` and removes it.
std::optional<std::string> take_reference(std::string_view& text) {
  if (!text.starts_with("&#")) return std::nullopt;
  const bool is_hex = text.starts_with("&#x");
  std::uint32_t code = 0;
  const char* const last = text.data() + text.size();
  const auto [end, error] = std::from_chars(text.data() + (is_hex ? 3 : 2), last, code, is_hex ? 16 : 10);
  if (error != std::errc{} || end == last || *end != ';' || code > 0x10FFFF) return std::nullopt;
  text = {end + 1, last};
  std::string out;
  hcl::append_utf8(out, code);
  return out;
}

std::string without_entities(std::string_view text) {
  static constexpr std::pair<std::string_view, char> entities[] = {
      {"&amp;", '&'}, {"&lt;", '<'}, {"&gt;", '>'}, {"&quot;", '"'}, {"&apos;", '\''}};
  std::string out;
  while (!text.empty()) {
    if (const auto character = take_reference(text)) {
      out += *character;
      continue;
    }
    const auto* entity = std::ranges::find_if(entities, [&](const auto& one) { return text.starts_with(one.first); });
    const bool is_entity = entity != std::end(entities);
    out += is_entity ? entity->second : text.front();
    text.remove_prefix(is_entity ? entity->first.size() : 1);
  }
  return out;
}

}  // namespace

std::optional<std::vector<std::string>> xml_texts(std::string_view document, std::string_view path) {
  const std::string wanted = '/' + std::string(path);
  std::vector<std::string> texts;
  std::string open;  // path of the current element, such as "/list/item"
  bool has_root = false;
  for (std::size_t start = 0; (start = document.find('<')) != std::string_view::npos;) {
    if (open == wanted) texts.back() += without_entities(document.substr(0, start));
    document.remove_prefix(start + 1);
    const std::string_view closer = document.starts_with("!--") ? "-->" : ">";
    const std::size_t end = document.find(closer);
    if (end == std::string_view::npos) return std::nullopt;
    const std::string_view tag = document.substr(0, end);
    document.remove_prefix(end + closer.size());
    if (tag.starts_with('?') || tag.starts_with('!')) continue;
    const std::string_view name = tag.substr(0, tag.find_first_of(" \t\r\n/", 1));
    if (name.empty()) return std::nullopt;
    if (name.starts_with('/')) {
      if (!open.ends_with(name)) return std::nullopt;
      open.resize(open.size() - name.size());
    } else if (!tag.ends_with('/')) {
      has_root = true;
      (open += '/') += name;
      if (open == wanted) texts.emplace_back();
    }
  }
  if (!has_root || !open.empty()) return std::nullopt;
  return texts;
}

}  // namespace core::cloud
