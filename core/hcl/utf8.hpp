// UTF-8: checking and writing it.
#pragma once

#include <cstdint>
#include <expected>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace core::hcl {

/// Appends the code point; what is none (a surrogate, past U+10FFFF) becomes U+FFFD.
void append_utf8(std::string& out, std::uint32_t code);

/// The offset of the first byte that is not valid UTF-8, or nothing.
std::optional<std::size_t> find_invalid_utf8(std::string_view text);

/// The code of the first code point of `text`, which is valid UTF-8 and not empty.
std::uint32_t first_code_point(std::string_view text);

/// What a file holds as UTF-8 with line feeds: its byte-order mark says when it is UTF-16 (which editors and shells of
/// Windows write), and a text whose only line ends are carriage returns gets line feeds. Other texts stay as they are.
/// Damaged UTF-16 becomes invalid UTF-8, so that it is refused at its place.
std::string decode_text(std::string text);

/// Both count from 1. Columns are code points.
struct TextPlace {
  int line = 1;
  int column = 1;
  std::string text() const;  // "line 3, column 14"
};
TextPlace place_in(std::string_view text, std::size_t offset);

struct EncodingError {
  TextPlace place;
  std::string found;  // "the byte 0xe9"
  std::string text() const;
};

/// The text of a user's file: `decode_text`, and an error at the first byte that is zero or not UTF-8. Every reader of
/// such files begins with it, because some parsers take those bytes for the end. HCL's reports them as diagnostics.
std::expected<std::string, EncodingError> decode_file(std::string bytes);

/// What readers take for single characters: a letter with its accents, an emoji made of several, a flag (Unicode's
/// extended grapheme clusters, without the rarer rules of some scripts).
std::vector<std::string_view> characters(std::string_view text);

/// The code points, each as its bytes. `text` is valid UTF-8, or bytes that stand for themselves.
std::vector<std::string_view> code_points(std::string_view text);

}  // namespace core::hcl
