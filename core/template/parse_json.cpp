// A JSON parser that accepts the same input and reports the same errors as Go's.

#include <fmt/format.h>

#include "core/template/json.hpp"
#include "core/template/literal.hpp"
#include "core/template/unicode.hpp"

namespace core::templates {
namespace {

class JsonReader {
 public:
  JsonReader(std::string_view text, JsonNumbers numbers) : text_(text), numbers_(numbers) {}

  std::expected<Value, std::string> run() {
    auto out = read(0);
    skip_spaces();
    if (error_.empty() && !ended()) fail("after top-level value");
    if (!error_.empty()) return std::unexpected(error_);
    return out;
  }

 private:
  bool ended() const { return at_ == text_.size(); }
  char peek() const { return ended() ? '\0' : text_[at_]; }
  void skip_spaces() {
    while (!ended() && (peek() == ' ' || peek() == '\t' || peek() == '\r' || peek() == '\n')) ++at_;
  }

  Value fail(std::string_view where) {
    if (!error_.empty()) return {};
    if (ended()) {
      error_ = "unexpected end of JSON input";
    } else {
      // Go reports the byte, not the code point.
      const auto byte = static_cast<unsigned char>(peek());
      error_ = fmt::format("invalid character {} {}", byte == '"' ? "'\"'" : quote_character(byte), where);
    }
    return {};
  }

  /// Inside a literal or number, the end of the input is reported as a space.
  Value fail_in_word(std::string_view where) {
    if (ended() && error_.empty()) error_ = fmt::format("invalid character ' ' {}", where);
    return fail(where);
  }

  bool take(char c) {
    if (ended() || peek() != c) return false;
    ++at_;
    return true;
  }

  Value read(std::size_t depth) {
    skip_spaces();
    if (depth > max_value_depth) {
      error_ = "exceeded max depth";
      return {};
    }
    switch (peek()) {
      case '{':
        return read_object(depth);
      case '[':
        return read_array(depth);
      case '"':
        return Value(read_text());
      case 't':
        return read_word("true", Value(true));
      case 'f':
        return read_word("false", Value(false));
      case 'n':
        return read_word("null", {});
      default:
        if (peek() == '-' || (peek() >= '0' && peek() <= '9')) return read_number();
        return fail("looking for beginning of value");
    }
  }

  Value read_word(std::string_view word, Value value) {
    for (std::size_t i = 0; i < word.size(); ++i) {
      if (!take(word[i])) return fail_in_word(fmt::format("in literal {} (expecting '{}')", word, word[i]));
    }
    return value;
  }

  Value read_array(std::size_t depth) {
    std::vector<Value> out;
    ++at_;
    skip_spaces();
    if (take(']')) return {types::list, std::move(out)};
    while (error_.empty()) {
      out.push_back(read(depth + 1));
      skip_spaces();
      if (take(']')) break;
      if (!take(',')) fail("after array element");
    }
    return {types::list, std::move(out)};
  }

  Value read_object(std::size_t depth) {
    Map out;
    ++at_;
    skip_spaces();
    if (take('}')) return {types::map, std::move(out)};
    while (error_.empty()) {
      skip_spaces();
      if (peek() != '"') return fail("looking for beginning of object key string");
      const auto key = read_text();
      skip_spaces();
      if (!take(':')) return fail("after object key");
      out.set(key, read(depth + 1));
      skip_spaces();
      if (take('}')) break;
      if (!take(',')) fail("after object key:value pair");
    }
    return {types::map, std::move(out)};
  }

  bool take_digits() {
    const auto begin = at_;
    while (peek() >= '0' && peek() <= '9') ++at_;
    return at_ > begin;
  }

  Value read_number() {
    const auto begin = at_;
    take('-');
    if (!take('0') && !take_digits()) return fail_in_word("in numeric literal");
    if (take('.') && !take_digits()) return fail_in_word("after decimal point in numeric literal");
    if (take('e') || take('E')) {
      if (!take('+')) take('-');
      if (!take_digits()) return fail_in_word("in exponent of numeric literal");
    }
    const auto literal = text_.substr(begin, at_ - begin);
    if (numbers_ == JsonNumbers::as_written) return Value(std::string(literal), types::json_number);
    const auto number = read_real(literal);
    if (!number) {
      error_ = fmt::format("json: cannot unmarshal number {} into Go value of type float64", literal);
      return {};
    }
    return Value(*number);
  }

  std::uint32_t read_hex() {
    std::uint32_t out = 0;
    for (int i = 0; i < 4; ++i) {
      const char c = peek();
      const int digit = c >= '0' && c <= '9'   ? c - '0'
                        : c >= 'a' && c <= 'f' ? c - 'a' + 10
                        : c >= 'A' && c <= 'F' ? c - 'A' + 10
                                               : -1;
      if (digit < 0) {
        fail("in \\u hexadecimal character escape");
        return 0;
      }
      out = out << 4 | static_cast<std::uint32_t>(digit);
      ++at_;
    }
    return out;
  }

  void read_escape(std::string& out) {
    constexpr std::string_view escapes = "\"\\/bfnrt";
    constexpr std::string_view letters = "\"\\/\b\f\n\r\t";
    if (take('u')) {
      auto code = read_hex();
      // Combine a UTF-16 surrogate pair into one code point.
      if (code >= 0xd800 && code < 0xdc00 && text_.substr(at_).starts_with("\\u")) {
        const auto begin = at_;
        at_ += 2;
        const auto low = read_hex();
        if (low >= 0xdc00 && low < 0xe000) {
          code = 0x10000 + ((code - 0xd800) << 10) + (low - 0xdc00);
        } else {
          at_ = begin;
        }
      }
      append_code_point(out, code);
      return;
    }
    const auto at = ended() ? std::string_view::npos : escapes.find(peek());
    if (at == std::string_view::npos) {
      fail("in string escape code");
      return;
    }
    out += letters[at];
    ++at_;
  }

  std::string read_text() {
    std::string out;
    ++at_;
    while (error_.empty()) {
      if (take('"')) return out;
      if (take('\\')) {
        read_escape(out);
      } else if (ended() || static_cast<unsigned char>(peek()) < 0x20) {
        fail("in string literal");
      } else {
        const auto next = decode(text_.substr(at_));
        append_code_point(out, next.code);
        at_ += next.size;
      }
    }
    return out;
  }

  std::string_view text_;
  JsonNumbers numbers_;
  std::size_t at_ = 0;
  std::string error_;
};

}  // namespace

std::expected<Value, std::string> parse_json(std::string_view text, JsonNumbers numbers) {
  return JsonReader(text, numbers).run();
}

Value resolved_number(const Value& value) {
  if (&value.type() != &types::json_number) return value;
  if (const auto whole = read_integer(value.text(), 10)) return Value(*whole, types::int64);
  const auto real = read_real(value.text());
  return real ? Value(*real) : Value(value.text());
}

}  // namespace core::templates
