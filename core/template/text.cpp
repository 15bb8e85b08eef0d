#include "core/template/text.hpp"

#include "core/template/unicode.hpp"

namespace core::templates {
namespace {

bool in_set(std::string_view set, std::string_view character) { return set.find(character) != std::string_view::npos; }

std::size_t last_character(std::string_view text) {
  std::size_t size = 1;
  while (size < 4 && size < text.size() && (static_cast<unsigned char>(text[text.size() - size]) & 0xc0) == 0x80)
    ++size;
  return decode(text.substr(text.size() - size)).size == size ? size : 1;
}

}  // namespace

std::string title(std::string_view text) {
  std::string out;
  bool in_word = false;
  while (!text.empty()) {
    const auto next = decode(text);
    text.remove_prefix(next.size);
    const bool letter = is_letter(next.code);
    append_code_point(out, letter && !in_word ? to_upper(next.code) : next.code);
    // An apostrophe, a full stop or a colon between letters does not end a word.
    const bool joins = (next.code == '\'' || next.code == '.' || next.code == ':' || next.code == 0x2019) && in_word &&
                       !text.empty() && is_letter(decode(text).code);
    in_word = letter || next.code == '_' || (is_digit(next.code) && in_word) || joins;
  }
  return out;
}

std::string_view trim_any(std::string_view text, std::string_view set, bool left, bool right) {
  while (left && !text.empty()) {
    const auto size = decode(text).size;
    if (!in_set(set, text.substr(0, size))) break;
    text.remove_prefix(size);
  }
  while (right && !text.empty()) {
    const auto size = last_character(text);
    if (!in_set(set, text.substr(text.size() - size))) break;
    text.remove_suffix(size);
  }
  return text;
}

std::vector<std::string> split(std::string_view text, std::string_view separator, std::size_t limit) {
  std::vector<std::string> out;
  while (limit == 0 || out.size() + 1 < limit) {
    if (separator.empty() && text.empty()) return out;
    const auto at = separator.empty() ? decode(text).size : text.find(separator);
    if (at == std::string_view::npos || (separator.empty() && at == text.size())) break;
    out.emplace_back(text.substr(0, at));
    text.remove_prefix(at + separator.size());
  }
  out.emplace_back(text);
  return out;
}

std::string replace(std::string_view text, std::string_view what, std::string_view with, std::size_t limit) {
  std::string out;
  if (what.empty()) {
    out = with;
    for (; !text.empty() && out.size() <= limit; out += with) {
      const auto size = decode(text).size;
      out += text.substr(0, size);
      text.remove_prefix(size);
    }
    return out;
  }
  while (out.size() <= limit) {
    const auto at = text.find(what);
    out += text.substr(0, at);
    if (at == std::string_view::npos) break;
    out += with;
    text.remove_prefix(at + what.size());
  }
  return out;
}

bool matches_pattern(std::string_view text, std::string_view pattern) {
  const auto star = pattern.find('*');
  if (star == std::string_view::npos) return pattern == text;
  if (!text.starts_with(pattern.substr(0, star))) return false;
  const auto rest = pattern.substr(star + 1);
  // For each literal part of the pattern except the last, it is enough to match its first occurrence in the text.
  const auto piece = rest.substr(0, rest.find('*'));
  text.remove_prefix(star);
  if (piece.size() == rest.size()) return text.ends_with(piece);
  const auto at = text.find(piece);
  return at != std::string_view::npos && matches_pattern(text.substr(at), rest);
}

}  // namespace core::templates
