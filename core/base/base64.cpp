#include "core/base/base64.hpp"

#include <array>
#include <cstdint>

namespace core::base {
namespace {

struct Alphabet {
  static constexpr std::uint8_t no_digit = 0xff;
  std::string_view digits;
  std::array<std::uint8_t, 256> values{};  // by character

  explicit constexpr Alphabet(std::string_view in_order) : digits(in_order) {
    values.fill(no_digit);
    for (std::uint8_t value = 0; value < 64; ++value) values[static_cast<unsigned char>(digits[value])] = value;
  }
};
constexpr Alphabet standard_alphabet("ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/");
constexpr Alphabet url_alphabet("ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_");

std::string padded_digits(std::string_view bytes, const Alphabet& alphabet) {
  std::string out((bytes.size() + 2) / 3 * 4, '=');
  char* to = out.data();
  std::uint32_t pending = 0;
  int bits = 0;
  for (const char byte : bytes) {
    pending = pending << 8 | static_cast<unsigned char>(byte);
    for (bits += 8; bits >= 6; bits -= 6) *to++ = alphabet.digits[pending >> (bits - 6) & 63];
  }
  if (bits > 0) *to = alphabet.digits[pending << (6 - bits) & 63];
  return out;
}

// The digits have no padding.
std::optional<std::string> bytes_of_digits(std::string_view digits, const Alphabet& alphabet) {
  if (digits.size() % 4 == 1) return std::nullopt;
  std::string out(digits.size() * 3 / 4, '\0');
  char* to = out.data();
  std::uint32_t pending = 0;
  int bits = 0;
  for (const char digit : digits) {
    const std::uint8_t value = alphabet.values[static_cast<unsigned char>(digit)];
    if (value == Alphabet::no_digit) return std::nullopt;
    pending = pending << 6 | value;
    bits += 6;
    if (bits < 8) continue;
    bits -= 8;
    *to++ = static_cast<char>(pending >> bits);
  }
  return out;
}

}  // namespace

std::string to_base64(std::string_view bytes) { return padded_digits(bytes, standard_alphabet); }

std::optional<std::string> from_base64(std::string_view text) {
  if (text.size() % 4 != 0) return std::nullopt;
  text.remove_suffix(text.ends_with("==") ? 2 : text.ends_with('=') ? 1 : 0);
  return bytes_of_digits(text, standard_alphabet);
}

std::string to_base64url(std::string_view bytes) {
  std::string out = padded_digits(bytes, url_alphabet);
  out.resize(out.find_last_not_of('=') + 1);
  return out;
}

std::optional<std::string> from_base64url(std::string_view text) { return bytes_of_digits(text, url_alphabet); }

}  // namespace core::base
