#include "core/template/unicode.hpp"

#include <algorithm>
#include <array>
#include <utility>

namespace core::templates {
namespace {

using Range = std::pair<std::uint32_t, std::uint32_t>;

// Non-ASCII ranges that are neither letters nor digits: signs, punctuation, symbols and spaces.
constexpr std::array<Range, 25> non_letters{
    {{0x80, 0xa9},     {0xab, 0xb4},     {0xb6, 0xb9},     {0xbb, 0xbf},     {0xd7, 0xd7},
     {0xf7, 0xf7},     {0x2c2, 0x2c5},   {0x2d2, 0x2df},   {0x300, 0x36f},   {0x37e, 0x37e},
     {0x2000, 0x2070}, {0x2072, 0x207e}, {0x2080, 0x208f}, {0x20a0, 0x20ff}, {0x2190, 0x2bff},
     {0x2e00, 0x2e7f}, {0x3000, 0x3004}, {0x3008, 0x3020}, {0xd800, 0xf8ff}, {0xfe00, 0xfe6f},
     {0xfeff, 0xfeff}, {0xff00, 0xff0f}, {0xff1a, 0xff20}, {0xfff0, 0xffff}, {0x1f000, 0x1faff}}};
constexpr std::array<Range, 14> unprintable{{{0x80, 0xa0},
                                             {0xad, 0xad},
                                             {0x1680, 0x1680},
                                             {0x2000, 0x200f},
                                             {0x2028, 0x202f},
                                             {0x205f, 0x206f},
                                             {0x3000, 0x3000},
                                             {0xd800, 0xf8ff},
                                             {0xfeff, 0xfeff},
                                             {0xfff0, 0xfffb},
                                             {0xfffe, 0xffff},
                                             {0xe0000, 0xe00ff},
                                             {0xe01f0, 0x10ffff},
                                             {0x110000, 0xffffffff}}};

template <std::size_t count>
bool among(const std::array<Range, count>& ranges, std::uint32_t code) {
  return std::ranges::any_of(ranges, [&](const Range& range) { return range.first <= code && code <= range.second; });
}

/// Whether `code` is in a Unicode range where uppercase and lowercase alternate, with uppercase at even code points.
bool capital_is_even(std::uint32_t code) {
  constexpr std::array<Range, 8> blocks{{{0x100, 0x12f},
                                         {0x132, 0x137},
                                         {0x14a, 0x177},
                                         {0x1de, 0x1ef},
                                         {0x370, 0x373},
                                         {0x460, 0x481},
                                         {0x48a, 0x4bf},
                                         {0x1e00, 0x1e95}}};
  constexpr std::array<Range, 2> more{{{0x4d0, 0x52f}, {0x1ea0, 0x1eff}}};
  return among(blocks, code) || among(more, code);
}
/// Whether `code` is in a Unicode range where uppercase and lowercase alternate, with uppercase at odd code points.
bool capital_is_odd(std::uint32_t code) {
  constexpr std::array<Range, 4> blocks{{{0x139, 0x148}, {0x179, 0x17e}, {0x1cd, 0x1dc}, {0x4c1, 0x4ce}}};
  return among(blocks, code);
}

template <std::uint32_t (*convert)(std::uint32_t)>
std::string converted(std::string_view text) {
  std::string out;
  out.reserve(text.size());
  while (!text.empty()) {
    const auto next = decode(text);
    append_code_point(out, convert(next.code));
    text.remove_prefix(next.size);
  }
  return out;
}

}  // namespace

CodePoint decode(std::string_view text) {
  const auto byte = [&](std::size_t at) { return static_cast<unsigned char>(text[at]); };
  const std::uint32_t first = byte(0);
  if (first < 0x80) return {first, 1, true};
  const std::size_t size = first >= 0xf0 ? 4 : first >= 0xe0 ? 3 : 2;
  if (first < 0xc2 || first > 0xf4 || text.size() < size) return {};
  std::uint32_t code = first & (0xffU >> (size + 1));
  for (std::size_t i = 1; i < size; ++i) {
    if ((byte(i) & 0xc0) != 0x80) return {};
    code = code << 6 | (byte(i) & 0x3fU);
  }
  constexpr std::array<std::uint32_t, 5> smallest{0, 0, 0x80, 0x800, 0x10000};
  if (code < smallest[size] || code > 0x10ffff || (code >= 0xd800 && code < 0xe000)) return {};
  return {code, size, true};
}

void append_code_point(std::string& out, std::uint32_t code) {
  if (code > 0x10ffff || (code >= 0xd800 && code < 0xe000)) code = replacement_character;
  const auto put = [&](std::uint32_t byte) { out += static_cast<char>(byte); };
  if (code < 0x80) {
    put(code);
  } else if (code < 0x800) {
    put(0xc0 | code >> 6);
    put(0x80 | (code & 0x3f));
  } else if (code < 0x10000) {
    put(0xe0 | code >> 12);
    put(0x80 | (code >> 6 & 0x3f));
    put(0x80 | (code & 0x3f));
  } else {
    put(0xf0 | code >> 18);
    put(0x80 | (code >> 12 & 0x3f));
    put(0x80 | (code >> 6 & 0x3f));
    put(0x80 | (code & 0x3f));
  }
}

std::size_t count_code_points(std::string_view text) {
  std::size_t count = 0;
  for (; !text.empty(); ++count) text.remove_prefix(decode(text).size);
  return count;
}

std::string_view first_code_points(std::string_view text, std::size_t count) {
  std::size_t end = 0;
  for (; count > 0 && end < text.size(); --count) end += decode(text.substr(end)).size;
  return text.substr(0, end);
}

bool is_letter(std::uint32_t code) {
  if (code < 0x80) return (code >= 'a' && code <= 'z') || (code >= 'A' && code <= 'Z');
  return code <= 0x10ffff && !among(non_letters, code) && !is_digit(code);
}
bool is_digit(std::uint32_t code) {
  return (code >= '0' && code <= '9') || (code >= 0x660 && code <= 0x669) || (code >= 0xff10 && code <= 0xff19);
}
bool is_space(std::uint32_t code) {
  return (code >= 9 && code <= 13) || code == ' ' || code == 0x85 || code == 0xa0 || code == 0x1680 ||
         (code >= 0x2000 && code <= 0x200a) || code == 0x2028 || code == 0x2029 || code == 0x202f || code == 0x205f ||
         code == 0x3000;
}
bool is_printable(std::uint32_t code) { return code < 0x80 ? code >= 0x20 && code < 0x7f : !among(unprintable, code); }

std::uint32_t to_upper(std::uint32_t code) {
  if (code < 0x80) return code >= 'a' && code <= 'z' ? code - 32 : code;
  if (code == 0xb5) return 0x39c;
  if (code == 0xff) return 0x178;
  if (code == 0x131) return 'I';
  if (code == 0x17f) return 'S';
  if (code >= 0xe0 && code <= 0xfe && code != 0xf7) return code - 32;
  if (code == 0x3ac) return 0x386;
  if (code >= 0x3ad && code <= 0x3af) return code - 37;
  if (code == 0x3c2) return 0x3a3;
  if (code >= 0x3b1 && code <= 0x3cb) return code - 32;
  if (code == 0x3cc) return 0x38c;
  if (code == 0x3cd || code == 0x3ce) return code - 63;
  if (code >= 0x430 && code <= 0x44f) return code - 32;
  if (code >= 0x450 && code <= 0x45f) return code - 80;
  if (code >= 0x561 && code <= 0x586) return code - 48;
  if (capital_is_even(code) && code % 2 == 1) return code - 1;
  if (capital_is_odd(code) && code % 2 == 0) return code - 1;
  return code;
}

std::uint32_t to_lower(std::uint32_t code) {
  if (code < 0x80) return code >= 'A' && code <= 'Z' ? code + 32 : code;
  if (code == 0x130) return 'i';
  if (code == 0x178) return 0xff;
  if (code >= 0xc0 && code <= 0xde && code != 0xd7) return code + 32;
  if (code == 0x386) return 0x3ac;
  if (code >= 0x388 && code <= 0x38a) return code + 37;
  if (code == 0x38c) return 0x3cc;
  if (code == 0x38e || code == 0x38f) return code + 63;
  if (code >= 0x391 && code <= 0x3ab && code != 0x3a2) return code + 32;
  if (code >= 0x410 && code <= 0x42f) return code + 32;
  if (code >= 0x400 && code <= 0x40f) return code + 80;
  if (code >= 0x531 && code <= 0x556) return code + 48;
  if (code == 0x1e9e) return 0xdf;
  if (capital_is_even(code) && code % 2 == 0) return code + 1;
  if (capital_is_odd(code) && code % 2 == 1) return code + 1;
  return code;
}

std::string upper(std::string_view text) { return converted<to_upper>(text); }
std::string lower(std::string_view text) { return converted<to_lower>(text); }

std::string_view trim_space(std::string_view text) {
  while (!text.empty()) {
    const auto next = decode(text);
    if (!is_space(next.code)) break;
    text.remove_prefix(next.size);
  }
  while (!text.empty()) {
    std::size_t size = 1;
    while (size < 4 && size < text.size() && (static_cast<unsigned char>(text[text.size() - size]) & 0xc0) == 0x80)
      ++size;
    const auto last = decode(text.substr(text.size() - size));
    if (last.size != size || !is_space(last.code)) break;
    text.remove_suffix(size);
  }
  return text;
}

}  // namespace core::templates
