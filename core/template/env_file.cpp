#include "core/template/env_file.hpp"

#include <algorithm>

#include <fmt/format.h>

#include "core/template/literal.hpp"
#include "core/template/unicode.hpp"

namespace core::templates {
namespace {

using Text = std::expected<std::string, std::string>;

Text checked_key(std::string_view key) {
  constexpr std::string_view prefix = "export ";
  if (key.size() > prefix.size() && key.starts_with(prefix)) key.remove_prefix(prefix.size());
  if (key.empty()) return std::unexpected("empty key");
  const auto is_plain = [](char c) { return (c >= 'A' && c <= 'Z') || (c >= 'a' && c <= 'z') || c == '_'; };
  const auto shown = [](char c) { return quote_character(static_cast<unsigned char>(c)); };
  if (!is_plain(key[0])) return std::unexpected("key must start with [A-Za-z_] but found " + shown(key[0]));
  for (const char c : key.substr(1)) {
    if (is_plain(c) || c == '.' || c == '/' || (c >= '0' && c <= '9')) continue;
    return std::unexpected("key characters must be [A-Za-z0-9/_.] but found " + shown(c));
  }
  return std::string(key);
}

class ValueReader {
 public:
  explicit ValueReader(std::string_view text) : text_(text) {}

  Text run() {
    while (!text_.empty() && error_.empty()) {
      const char c = text_[0];
      const auto code = static_cast<unsigned char>(c);
      if (code < 0x20) {
        return std::unexpected(fmt::format("0x{:02x} is an invalid value character", code));
      }
      text_.remove_prefix(1);
      if (quote_ == 0 && c == '#') {
        out_.resize(kept_);
        break;
      }
      take(c);
    }
    if (!error_.empty()) return std::unexpected(error_);
    if (quote_ != 0) return std::unexpected(fmt::format("unmatched {}", quote_));
    return std::move(out_);
  }

 private:
  void take(char c) {
    if (quote_ == 0 && (c == '"' || c == '\'')) {
      quote_ = c;
    } else if (c == quote_) {
      quote_ = 0;
    } else if (quote_ == '"' && c == '\\') {
      take_escape();
      kept_ = out_.size();
    } else {
      out_ += c;
      // Unquoted spaces before a comment are not part of the value.
      if (quote_ != 0 || c != ' ') kept_ = out_.size();
    }
  }

  void take_escape() {
    constexpr std::string_view escapes = "\"\\/bfrnt";
    constexpr std::string_view characters = "\"\\/\b\f\r\n\t";
    if (text_.empty()) {
      error_ = "incomplete escape sequence";
      return;
    }
    const char c = text_[0];
    text_.remove_prefix(1);
    if (static_cast<unsigned char>(c) > 0x7f) {
      error_ = "multibyte characters disallowed in escape sequences";
    } else if (c == 'u') {
      take_code_point();
    } else if (const auto at = escapes.find(c); at != std::string_view::npos) {
      out_ += characters[at];
    } else {
      error_ = "invalid escape sequence: " + quote({&c, 1});
    }
  }

  std::uint32_t take_hex() {
    std::uint32_t out = 0;
    if (text_.size() < 4) error_ = "incomplete hex sequence";
    for (int i = 0; i < 4 && error_.empty(); ++i, text_.remove_prefix(1)) {
      const auto digit = read_natural(text_.substr(0, 1), 16);
      if (!digit) error_ = "invalid hex character: " + quote(text_.substr(0, 1));
      out = out << 4 | static_cast<std::uint32_t>(digit.value_or(0));
    }
    return out;
  }

  void take_code_point() {
    auto code = take_hex();
    if (error_.empty() && code >= 0xd800 && code < 0xe000) {
      if (text_.size() < 6 || !text_.starts_with("\\u")) {
        error_ = "incomplete Unicode surrogate pair";
        return;
      }
      text_.remove_prefix(2);
      const auto low = take_hex();
      const bool pair = code < 0xdc00 && low >= 0xdc00 && low < 0xe000;
      code = pair ? 0x10000 + ((code - 0xd800) << 10) + (low - 0xdc00) : replacement_character;
    }
    if (error_.empty()) append_code_point(out_, code);
  }

  std::string_view text_;
  std::string out_, error_;
  std::size_t kept_ = 0;  // length of out_ without its trailing unquoted spaces
  char quote_ = 0;
};

}  // namespace

std::expected<std::map<std::string, std::string>, EnvFileError> parse_env_file(std::string_view text) {
  std::map<std::string, std::string> out;
  const auto fail = [](std::size_t line, std::string_view words) {
    return std::unexpected(EnvFileError{line, fmt::format("error on line {}: {}", line, words)});
  };
  // Skip the byte order mark that Windows editors add.
  if (text.starts_with("\xef\xbb\xbf")) text.remove_prefix(3);
  for (std::size_t number = 1; !text.empty(); ++number) {
    const auto end = std::min(text.find('\n'), text.size());
    const auto line = trim_space(text.substr(0, end));
    text.remove_prefix(std::min(end + 1, text.size()));
    if (line.empty() || line[0] == '#') continue;
    const auto equals = line.find('=');
    if (equals == std::string_view::npos) return fail(number, "missing =");
    const auto key = checked_key(trim_space(line.substr(0, equals)));
    if (!key) return fail(number, key.error());
    auto value = ValueReader(trim_space(line.substr(equals + 1))).run();
    if (!value) return fail(number, value.error());
    out.insert_or_assign(*key, std::move(*value));
  }
  return out;
}

}  // namespace core::templates
