#include "core/hcl/utf8.hpp"

#include <algorithm>

#include <fmt/format.h>
#include <re2/re2.h>

#include "core/base/utf8.hpp"

namespace core::hcl {

void append_utf8(std::string& out, std::uint32_t code) {
  if (code > 0x10ffff || (code >= 0xd800 && code < 0xe000)) code = 0xfffd;
  const auto put = [&](std::uint32_t byte) { out += static_cast<char>(byte); };
  if (code < 0x80) return put(code);
  if (code < 0x800) {
    put(0xc0 | (code >> 6));
  } else {
    if (code < 0x10000) {
      put(0xe0 | (code >> 12));
    } else {
      put(0xf0 | (code >> 18));
      put(0x80 | ((code >> 12) & 0x3f));
    }
    put(0x80 | ((code >> 6) & 0x3f));
  }
  put(0x80 | (code & 0x3f));
}

std::uint32_t first_code_point(std::string_view text) {
  const auto lead = static_cast<unsigned char>(text[0]);
  if (lead < 0x80) return lead;
  const std::size_t length = lead >= 0xf0 ? 4 : lead >= 0xe0 ? 3 : 2;
  std::uint32_t code = lead & (0xffU >> (length + 1));
  for (const char next : text.substr(1, length - 1)) code = (code << 6) | (static_cast<unsigned char>(next) & 0x3fU);
  return code;
}

std::string decode_text(std::string text) {
  if (text.starts_with("\xff\xfe") || text.starts_with("\xfe\xff")) {
    const std::size_t high = text[0] == '\xfe' ? 0 : 1;
    const auto unit = [&](std::size_t at) {
      return (static_cast<std::uint32_t>(static_cast<unsigned char>(text[at + high])) << 8) |
             static_cast<unsigned char>(text[at + 1 - high]);
    };
    constexpr char never_in_utf8 = '\xc0';
    std::string out;
    for (std::size_t at = 2; at + 1 < text.size(); at += 2) {
      std::uint32_t code = unit(at);
      if (code >= 0xd800 && code < 0xdc00 && at + 3 < text.size() && unit(at + 2) >= 0xdc00 && unit(at + 2) < 0xe000) {
        code = 0x10000 + ((code - 0xd800) << 10) + (unit(at + 2) - 0xdc00);
        at += 2;
      }
      if (code >= 0xd800 && code < 0xe000)
        out += never_in_utf8;
      else
        append_utf8(out, code);
    }
    if (text.size() % 2 != 0) out += never_in_utf8;
    text = std::move(out);
  }
  if (text.starts_with("\xef\xbb\xbf")) text.erase(0, 3);
  if (!text.contains('\n')) std::ranges::replace(text, '\r', '\n');
  return text;
}

std::string TextPlace::text() const { return fmt::format("line {}, column {}", line, column); }

TextPlace place_in(std::string_view text, std::size_t offset) {
  TextPlace out;
  for (const char byte : text.substr(0, offset)) {
    if (byte == '\n')
      out = {out.line + 1, 1};
    else if ((static_cast<unsigned char>(byte) & 0xc0U) != 0x80)
      ++out.column;
  }
  return out;
}

std::string EncodingError::text() const {
  return fmt::format("found {} at {}, expected UTF-8 text", found, place.text());
}

std::expected<std::string, EncodingError> decode_file(std::string bytes) {
  const bool is_utf16 = bytes.starts_with("\xff\xfe") || bytes.starts_with("\xfe\xff");
  std::string text = decode_text(std::move(bytes));
  const std::size_t bad = std::min(text.find('\0'), find_invalid_utf8(text).value_or(std::string::npos));
  if (bad == std::string::npos) return text;
  return std::unexpected(EncodingError{
      place_in(text, bad), is_utf16 ? "an invalid UTF-16 character"
                                    : fmt::format("the byte 0x{:02x}", static_cast<unsigned char>(text[bad]))});
}

std::optional<std::size_t> find_invalid_utf8(std::string_view text) {
  for (std::size_t at = 0; at < text.size();) {
    const auto length = base::code_point_length(text.substr(at));
    if (length == 0) return at;
    at += length;
  }
  return std::nullopt;
}

std::vector<std::string_view> characters(std::string_view text) {
  const auto plain = [](char c) { return c != '\r' && static_cast<unsigned char>(c) < 0x80; };
  if (std::ranges::all_of(text, plain)) return code_points(text);
  // What joins the character before it; after a joiner (U+200D) the next symbol does, too.
  static const RE2 next(
      R"((?:\r\n|[\x{1F1E6}-\x{1F1FF}]{2}|(?s:.))"
      R"((?:[\p{M}\x{200C}\x{1F3FB}-\x{1F3FF}\x{E0020}-\x{E007F}]|\x{200D}[\x{2190}-\x{2BFF}\x{1F000}-\x{1FAFF}]?)*))");
  std::vector<std::string_view> out;
  while (!text.empty()) {
    re2::StringPiece rest(text.data(), text.size());
    const std::size_t taken = RE2::Consume(&rest, next) ? text.size() - rest.size() : 1;
    out.push_back(text.substr(0, taken));
    text.remove_prefix(taken);
  }
  return out;
}

std::vector<std::string_view> code_points(std::string_view text) {
  std::vector<std::string_view> out;
  while (!text.empty()) {
    const auto length = base::code_point_length(text);
    out.push_back(text.substr(0, length == 0 ? 1 : length));
    text.remove_prefix(out.back().size());
  }
  return out;
}

}  // namespace core::hcl
