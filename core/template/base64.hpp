// Go-compatible base64 decoding: newlines are skipped, and errors include the offset.
#pragma once

#include <expected>
#include <string>
#include <string_view>

namespace core::templates {

enum class Alphabet { standard, url };

std::string encode_base64(std::string_view bytes, Alphabet alphabet);
std::expected<std::string, std::string> decode_base64(std::string_view text, Alphabet alphabet);

}  // namespace core::templates
