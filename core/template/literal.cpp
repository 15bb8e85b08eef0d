#include "core/template/literal.hpp"

#include <algorithm>
#include <array>
#include <cctype>
#include <charconv>
#include <cmath>

#include <fmt/format.h>

#include "core/template/unicode.hpp"

namespace core::templates {
namespace {

constexpr std::string_view escape_letters = "abfnrtv\\";
constexpr std::string_view escaped_letters = "\a\b\f\n\r\t\v\\";

void append_quoted(std::string& out, const CodePoint& next, std::string_view bytes, char mark, bool ascii) {
  if (!next.valid && !bytes.empty()) {
    out += fmt::format("\\x{:02x}", static_cast<unsigned char>(bytes[0]));
  } else if (next.code == static_cast<unsigned char>(mark)) {
    (out += '\\') += mark;
  } else if (const auto at =
                 next.code < 0x80 ? escaped_letters.find(static_cast<char>(next.code)) : std::string_view::npos;
             at != std::string_view::npos) {
    (out += '\\') += escape_letters[at];
  } else if (is_printable(next.code) && (!ascii || next.code < 0x80)) {
    append_code_point(out, next.code);
  } else if (next.code < 0x80) {
    out += fmt::format("\\x{:02x}", next.code);
  } else {
    out += next.code < 0x10000 ? fmt::format("\\u{:04x}", next.code) : fmt::format("\\U{:08x}", next.code);
  }
}

std::optional<std::uint32_t> read_digits(std::string_view& text, std::size_t count, int base) {
  if (text.size() < count) return std::nullopt;
  std::uint32_t out = 0;
  const auto* end = text.data() + count;
  const auto done = std::from_chars(text.data(), end, out, base);
  if (done.ec != std::errc() || done.ptr != end || text[0] == '-') return std::nullopt;
  text.remove_prefix(count);
  return out;
}

struct Unescaped {
  std::uint32_t code;
  bool is_byte;  // true for \x and octal escapes, which encode a byte instead of a code point
};

/// Consumes and unescapes one character of a quoted literal.
std::optional<Unescaped> next_character(std::string_view& text, char mark) {
  if (text.empty() || text[0] == mark || text[0] == '\n') return std::nullopt;
  if (text[0] != '\\') {
    const auto next = decode(text);
    const bool whole = next.valid;
    const auto byte = static_cast<unsigned char>(text[0]);
    text.remove_prefix(next.size);
    return whole ? Unescaped{next.code, false} : Unescaped{byte, true};
  }
  text.remove_prefix(1);
  if (text.empty()) return std::nullopt;
  const char letter = text[0];
  if (letter >= '0' && letter <= '7') {
    const auto code = read_digits(text, 3, 8);
    return code && *code < 256 ? std::optional(Unescaped{*code, true}) : std::nullopt;
  }
  text.remove_prefix(1);
  if (const auto at = escape_letters.find(letter); at != std::string_view::npos) {
    return Unescaped{static_cast<unsigned char>(escaped_letters[at]), false};
  }
  if (letter == mark) return Unescaped{static_cast<unsigned char>(mark), false};
  const std::size_t size = letter == 'x' ? 2 : letter == 'u' ? 4 : letter == 'U' ? 8 : 0;
  if (size == 0) return std::nullopt;
  const auto code = read_digits(text, size, 16);
  if (!code || *code > 0x10ffff || (letter != 'x' && *code >= 0xd800 && *code < 0xe000)) return std::nullopt;
  return Unescaped{*code, letter == 'x'};
}

/// Consumes a base prefix and returns the base, or 10 if there is no prefix.
int take_base(std::string_view& text) {
  if (text.size() < 2 || text[0] != '0') return 10;
  constexpr std::string_view letters = "xXoObB";
  const auto at = letters.find(text[1]);
  text.remove_prefix(at == std::string_view::npos ? 1 : 2);
  return at == std::string_view::npos ? 8 : std::array{16, 8, 2}[at / 2];
}

/// Removes underscores between digits. Returns nullopt if an underscore is misplaced.
std::optional<std::string> without_underscores(std::string_view text) {
  std::string out;
  const auto is_digit_at = [&](std::size_t at) { return at < text.size() && text[at] != '_'; };
  for (std::size_t i = 0; i < text.size(); ++i) {
    if (text[i] != '_') {
      out += text[i];
    } else if (!is_digit_at(i + 1)) {
      return std::nullopt;
    }
  }
  return out;
}

std::expected<std::uint64_t, Unreadable> read_digits_of(std::string_view text, int base) {
  std::string plain;
  if (base == 0) {
    const bool begins = !text.starts_with('_');
    base = take_base(text);
    const auto without = without_underscores(text);
    if (!begins || !without) return std::unexpected(Unreadable::syntax);
    plain = *without;
    text = plain;
  }
  std::uint64_t out = 0;
  const auto done = std::from_chars(text.data(), text.data() + text.size(), out, base);
  if (text.empty() || done.ptr != text.data() + text.size() || done.ec == std::errc::invalid_argument) {
    return std::unexpected(Unreadable::syntax);
  }
  if (done.ec != std::errc()) return std::unexpected(Unreadable::range);
  return out;
}

}  // namespace

std::string quote(std::string_view text, bool ascii) {
  std::string out = "\"";
  while (!text.empty()) {
    const auto next = decode(text);
    append_quoted(out, next, text, '"', ascii);
    text.remove_prefix(next.size);
  }
  return out += '"';
}

std::string quote_character(std::uint32_t code, bool ascii) {
  std::string out = "'";
  if (code > 0x10ffff || (code >= 0xd800 && code < 0xe000)) code = replacement_character;
  append_quoted(out, {code, 1, true}, {}, '\'', ascii);
  return out += '\'';
}

std::optional<std::string> unquote(std::string_view literal) {
  if (literal.size() < 2 || literal.front() != literal.back()) return std::nullopt;
  const char mark = literal[0];
  auto inner = literal.substr(1, literal.size() - 2);
  std::string out;
  if (mark == '`') {
    if (inner.find('`') != std::string_view::npos) return std::nullopt;
    std::ranges::copy_if(inner, std::back_inserter(out), [](char c) { return c != '\r'; });
    return out;
  }
  if (mark != '"') return std::nullopt;
  while (!inner.empty()) {
    const auto next = next_character(inner, mark);
    if (!next) return std::nullopt;
    if (next->is_byte) {
      out += static_cast<char>(next->code);
    } else {
      append_code_point(out, next->code);
    }
  }
  return out;
}

std::expected<std::uint32_t, std::string> unquote_character(std::string_view literal) {
  auto inner = literal.substr(1);
  const auto next = next_character(inner, '\'');
  if (!next) return std::unexpected("invalid syntax");
  if (inner != "'") return std::unexpected(fmt::format("malformed character constant: {}", literal));
  return next->code;
}

std::expected<std::uint64_t, Unreadable> read_natural(std::string_view text, int base) {
  return read_digits_of(text, base);
}

std::expected<std::int64_t, Unreadable> read_integer(std::string_view text, int base) {
  const bool negative = text.starts_with('-');
  if (negative || text.starts_with('+')) text.remove_prefix(1);
  const auto magnitude = read_digits_of(text, base);
  if (!magnitude) return std::unexpected(magnitude.error());
  constexpr std::uint64_t limit = std::uint64_t{1} << 63;
  if (*magnitude > limit || (*magnitude == limit && !negative)) return std::unexpected(Unreadable::range);
  return negative ? static_cast<std::int64_t>(~*magnitude + 1) : static_cast<std::int64_t>(*magnitude);
}

std::expected<double, Unreadable> read_real(std::string_view text) {
  const bool negative = text.starts_with('-');
  if (negative || text.starts_with('+')) text.remove_prefix(1);
  const auto word = lower(text);
  const double sign = negative ? -1 : 1;
  if (word == "inf" || word == "infinity") return sign * HUGE_VAL;
  if (word == "nan") return std::nan("");
  const bool hex = word.starts_with("0x");
  // A hexadecimal float must have an exponent, and from_chars does not accept the prefix.
  std::string_view digits = word;
  if (hex) digits.remove_prefix(2);
  if (digits.empty() || (digits[0] != '.' && !std::isxdigit(static_cast<unsigned char>(digits[0]))) ||
      (hex && digits.find('p') == std::string_view::npos)) {
    return std::unexpected(Unreadable::syntax);
  }
  double out = 0;
  const auto format = hex ? std::chars_format::hex : std::chars_format::general;
  const auto done = std::from_chars(digits.data(), digits.data() + digits.size(), out, format);
  if (done.ec == std::errc::invalid_argument || done.ptr != digits.data() + digits.size()) {
    return std::unexpected(Unreadable::syntax);
  }
  if (done.ec != std::errc()) {
    // Underflow yields zero; overflow is an error.
    const auto exponent = digits.find(hex ? 'p' : 'e');
    const bool small = exponent != std::string_view::npos && digits.substr(exponent + 1).starts_with('-');
    if (!small) return std::unexpected(Unreadable::range);
    out = 0;
  }
  return sign * out;
}

std::string unreadable(std::string_view function, std::string_view text, Unreadable why) {
  return fmt::format("strconv.{}: parsing {}: {}", function, quote(text),
                     why == Unreadable::syntax ? "invalid syntax" : "value out of range");
}

std::expected<Number, std::string> parse_number(std::string_view literal) {
  Number out;
  if (literal.starts_with('\'')) {
    const auto code = unquote_character(literal);
    if (!code) return std::unexpected(code.error());
    return Number{*code, *code, static_cast<double>(*code), false};
  }
  if (literal.ends_with('i')) return std::unexpected("complex numbers are not supported: " + std::string(literal));
  if (const auto natural = read_natural(literal, 0)) out.natural = *natural;
  if (const auto integer = read_integer(literal, 0)) out.integer = *integer;
  if (out.integer == 0) out.natural = 0;
  if (out.integer) {
    out.real = static_cast<double>(*out.integer);
  } else if (out.natural) {
    out.real = static_cast<double>(*out.natural);
  } else if (const auto plain = without_underscores(literal)) {
    const auto real = read_real(*plain);
    if (real) {
      const bool pointed = literal.find_first_of(".eEpP") != std::string_view::npos;
      if (!pointed) return std::unexpected("integer overflow: " + quote(literal));
      out.real = *real;
      out.is_real = true;
      if (std::trunc(*real) == *real && std::abs(*real) < 0x1p63) out.integer = static_cast<std::int64_t>(*real);
      if (std::trunc(*real) == *real && *real >= 0 && *real < 0x1p64) out.natural = static_cast<std::uint64_t>(*real);
    }
  }
  if (!out.integer && !out.natural && !out.real) return std::unexpected("illegal number syntax: " + quote(literal));
  return out;
}

Digits digits_of(double value, int precision) {
  std::array<char, 800> buffer;
  const auto magnitude = std::abs(value);
  const auto done = precision < 0
                        ? std::to_chars(buffer.begin(), buffer.end(), magnitude, std::chars_format::scientific)
                        : std::to_chars(buffer.begin(), buffer.end(), magnitude, std::chars_format::scientific,
                                        std::min(precision, 700));
  const std::string_view written(buffer.data(), static_cast<std::size_t>(done.ptr - buffer.data()));
  const auto exponent = written.find('e');
  Digits out;
  std::ranges::copy_if(written.substr(0, exponent), std::back_inserter(out.digits), [](char c) { return c != '.'; });
  auto power = written.substr(exponent + 1);
  if (power.starts_with('+')) power.remove_prefix(1);
  std::from_chars(power.data(), power.data() + power.size(), out.point);
  if (magnitude != 0) ++out.point;
  return out;
}

std::string print_real(double value, int low, int high) {
  if (std::isnan(value)) return "NaN";
  if (std::isinf(value)) return value > 0 ? "+Inf" : "-Inf";
  const std::string sign = std::signbit(value) ? "-" : "";
  auto [digits, point] = digits_of(value);
  const int exponent = value == 0 ? 0 : point - 1;
  if (exponent < low || exponent >= high) {
    const auto rest = digits.size() > 1 ? "." + digits.substr(1) : std::string();
    return fmt::format("{}{}{}e{}{:02}", sign, digits[0], rest, exponent < 0 ? '-' : '+', std::abs(exponent));
  }
  if (value == 0) return sign + "0";
  if (point <= 0) return sign + "0." + std::string(static_cast<std::size_t>(-point), '0') + digits;
  const auto whole = static_cast<std::size_t>(point);
  if (digits.size() <= whole) return sign + digits + std::string(whole - digits.size(), '0');
  return sign + digits.substr(0, whole) + "." + digits.substr(whole);
}

}  // namespace core::templates
