// UTF-8 encoding and the character classes of Go's unicode package. The classes are exact for European scripts and
// approximated by block for others.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

namespace core::templates {

inline constexpr std::uint32_t replacement_character = 0xfffd;

struct CodePoint {
  std::uint32_t code = replacement_character;
  std::size_t size = 1;  // length in bytes; 1 for an invalid UTF-8 sequence
  bool valid = false;
};

/// Decodes the first code point of `text`, which must not be empty.
CodePoint decode(std::string_view text);
void append_code_point(std::string& out, std::uint32_t code);
std::size_t count_code_points(std::string_view text);
/// Returns the first `count` code points of `text`, or the whole text if it is shorter.
std::string_view first_code_points(std::string_view text, std::size_t count);

bool is_letter(std::uint32_t code);
bool is_digit(std::uint32_t code);
bool is_space(std::uint32_t code);
/// Whether Go leaves the code point unescaped in a quoted string.
bool is_printable(std::uint32_t code);
std::uint32_t to_upper(std::uint32_t code);
std::uint32_t to_lower(std::uint32_t code);

std::string upper(std::string_view text);
std::string lower(std::string_view text);
std::string_view trim_space(std::string_view text);

}  // namespace core::templates
