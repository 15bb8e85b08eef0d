// Trimming, splitting, case and numbers for ASCII text. Templates and HCL have their own functions for Unicode.
#pragma once

#include <algorithm>
#include <charconv>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace core::base {

/// All that std::isspace accepts in the C locale.
inline constexpr std::string_view ascii_spaces = " \t\r\n\f\v";

/// Removes the characters in `set` from both ends. The result points into `text`.
constexpr std::string_view trimmed(std::string_view text, std::string_view set = " \t\r\n") {
  text.remove_prefix(std::min(text.find_first_not_of(set), text.size()));
  return text.substr(0, text.find_last_not_of(set) + 1);
}

enum class EmptyParts { skip, keep };

/// Splits `text` at each of the characters in `separators`.
template <class Part = std::string_view>
std::vector<Part> split(std::string_view text, std::string_view separators, EmptyParts empty = EmptyParts::skip) {
  std::vector<Part> parts;
  for (std::size_t from = 0, end = 0; from <= text.size(); from = end + 1) {
    end = std::min(text.find_first_of(separators, from), text.size());
    if (end > from || empty == EmptyParts::keep) parts.emplace_back(text.substr(from, end - from));
  }
  return parts;
}

inline std::string lower_case(std::string_view text) {
  std::string out(text);
  for (char& c : out) c = c >= 'A' && c <= 'Z' ? static_cast<char>(c - 'A' + 'a') : c;
  return out;
}

inline std::string hex_of_bytes(std::string_view bytes) {
  std::string out;
  for (const unsigned char byte : bytes) out.append({"0123456789abcdef"[byte / 16], "0123456789abcdef"[byte % 16]});
  return out;
}

/// Returns nullopt unless the whole text is a decimal number in the type's range.
template <class Number>
std::optional<Number> parse_number(std::string_view text) {
  Number number{};
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), number);
  return error == std::errc{} && end == text.data() + text.size() ? std::optional(number) : std::nullopt;
}

/// The same for an integer in another radix, such as 8 or 16. The text has no prefix like "0x".
template <class Integer>
std::optional<Integer> parse_number(std::string_view text, int radix) {
  Integer number{};
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), number, radix);
  return error == std::errc{} && end == text.data() + text.size() ? std::optional(number) : std::nullopt;
}

}  // namespace core::base
