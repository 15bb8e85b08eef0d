#include "core/template/base64.hpp"

#include <algorithm>
#include <cstdint>

#include <fmt/format.h>

#include "core/base/base64.hpp"

namespace core::templates {
namespace {

int digit(char c, Alphabet alphabet) {
  if (c >= 'A' && c <= 'Z') return c - 'A';
  if (c >= 'a' && c <= 'z') return c - 'a' + 26;
  if (c >= '0' && c <= '9') return c - '0' + 52;
  if (c == (alphabet == Alphabet::url ? '-' : '+')) return 62;
  return c == (alphabet == Alphabet::url ? '_' : '/') ? 63 : -1;
}

}  // namespace

std::string encode_base64(std::string_view bytes, Alphabet alphabet) {
  auto out = base::to_base64(bytes);
  if (alphabet == Alphabet::url) {
    std::ranges::replace(out, '+', '-');
    std::ranges::replace(out, '/', '_');
  }
  return out;
}

std::expected<std::string, std::string> decode_base64(std::string_view text, Alphabet alphabet) {
  const auto wrong = [](std::size_t at) {
    return std::unexpected(fmt::format("illegal base64 data at input byte {}", at));
  };
  const auto skip = [&](std::size_t at) {
    while (at < text.size() && (text[at] == '\r' || text[at] == '\n')) ++at;
    return at;
  };
  std::string out;
  std::uint32_t bits = 0;
  int count = 0;  // digits read in the current group of four
  std::size_t at = skip(0);
  for (; at < text.size(); at = skip(at + 1)) {
    if (text[at] == '=') break;
    const int value = digit(text[at], alphabet);
    if (value < 0) return wrong(at);
    bits = bits << 6 | static_cast<std::uint32_t>(value);
    if (++count < 4) continue;
    for (const int shift : {16, 8, 0}) out += static_cast<char>(bits >> shift & 0xff);
    bits = 0;
    count = 0;
  }
  if (at == text.size())
    return count == 0 ? std::expected<std::string, std::string>(out)
                      : wrong(text.size() - static_cast<std::size_t>(count));
  if (count < 2) return wrong(at);
  if (count == 2) {
    at = skip(at + 1);
    if (at == text.size()) return wrong(text.size());
    if (text[at] != '=') return wrong(at);
    out += static_cast<char>(bits >> 4 & 0xff);
  } else {
    out += static_cast<char>(bits >> 10 & 0xff);
    out += static_cast<char>(bits >> 2 & 0xff);
  }
  at = skip(at + 1);
  if (at != text.size()) return wrong(at);
  return out;
}

}  // namespace core::templates
