// Go-compatible base64 encoding and decoding. The decoder skips newlines, and its errors include the byte offset.
#pragma once

#include <expected>
#include <string>
#include <string_view>

namespace core::templates {

enum class Alphabet { standard, url };

std::string encode_base64(std::string_view bytes, Alphabet alphabet);
std::expected<std::string, std::string> decode_base64(std::string_view text, Alphabet alphabet);

}  // namespace core::templates
