#include "core/base/utf8.hpp"

namespace core::base {
namespace {

constexpr std::string_view replacement = "\xef\xbf\xbd";

bool continues(unsigned char c) { return (c & 0xc0) == 0x80; }

// Returns the offset of the first invalid UTF-8 byte at or after `at`, or the size of the text if there is none.
std::size_t find_invalid(std::string_view text, std::size_t at) {
  while (at < text.size()) {
    const std::size_t length = code_point_length(text.substr(at));
    if (length == 0) return at;
    at += length;
  }
  return text.size();
}

}  // namespace

std::size_t code_point_length(std::string_view text) {
  if (text.empty()) return 0;
  const auto byte = [&](std::size_t i) { return i < text.size() ? static_cast<unsigned char>(text[i]) : 0; };
  const unsigned lead = byte(0);
  if (lead < 0x80) return 1;
  if (lead >= 0xc2 && lead < 0xe0) return continues(byte(1)) ? 2 : 0;
  if (lead >= 0xe0 && lead < 0xf0) {
    if (!continues(byte(1)) || !continues(byte(2))) return 0;
    const bool overlong = lead == 0xe0 && byte(1) < 0xa0;
    const bool surrogate = lead == 0xed && byte(1) >= 0xa0;
    return overlong || surrogate ? 0 : 3;
  }
  if (lead < 0xf0 || lead > 0xf4 || !continues(byte(1)) || !continues(byte(2)) || !continues(byte(3))) return 0;
  const bool overlong = lead == 0xf0 && byte(1) < 0x90;
  const bool too_large = lead == 0xf4 && byte(1) >= 0x90;
  return overlong || too_large ? 0 : 4;
}

bool is_utf8(std::string_view text) { return find_invalid(text, 0) == text.size(); }

std::string valid_utf8(std::string text) {
  std::size_t bad = find_invalid(text, 0);
  if (bad == text.size()) return text;
  std::string out;
  out.reserve(text.size() + replacement.size());
  std::size_t at = 0;
  while (bad < text.size()) {
    out.append(text, at, bad - at);
    out += replacement;
    at = bad + 1;
    bad = find_invalid(text, at);
  }
  return out.append(text, at);
}

}  // namespace core::base
