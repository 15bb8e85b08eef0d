#include "core/template/lexer.hpp"

#include <algorithm>
#include <array>
#include <utility>

#include <fmt/format.h>

#include "core/template/literal.hpp"
#include "core/template/unicode.hpp"

namespace core::templates {
namespace {

constexpr std::array<std::pair<std::string_view, TokenKind>, 11> keywords{{{"block", TokenKind::block},
                                                                           {"break", TokenKind::break_},
                                                                           {"continue", TokenKind::continue_},
                                                                           {"define", TokenKind::define},
                                                                           {"else", TokenKind::else_},
                                                                           {"end", TokenKind::end},
                                                                           {"if", TokenKind::if_},
                                                                           {"nil", TokenKind::nil},
                                                                           {"range", TokenKind::range},
                                                                           {"template", TokenKind::template_},
                                                                           {"with", TokenKind::with}}};

constexpr std::string_view spaces = " \t\r\n";
bool is_blank(char c) { return spaces.find(c) != std::string_view::npos; }

std::string name_of(std::uint32_t code) {
  auto number = fmt::format("U+{:04X}", code);
  if (!is_printable(code)) return number;
  std::string character;
  append_code_point(character, code);
  return number + " '" + character + "'";
}

class Lexer {
 public:
  Lexer(std::string_view text, std::string_view left, std::string_view right)
      : text_(text), left_(left.empty() ? "{{" : left), right_(right.empty() ? "}}" : right) {}

  std::vector<Token> read() {
    while (!failed_ && read_text()) {
      while (!failed_ && in_action_) read_in_action();
    }
    if (failed_) start_ = at_ = 0;
    emit(TokenKind::end_of_file, "EOF");
    return std::move(tokens_);
  }

 private:
  std::string_view rest() const { return text_.substr(at_); }
  bool ended() const { return at_ == text_.size(); }
  /// Looks ahead without consuming. Returns 0 past the end.
  char peek(std::size_t ahead = 0) const { return at_ + ahead < text_.size() ? text_[at_ + ahead] : '\0'; }

  /// Emits the input since the previous token as a new token.
  void emit(TokenKind kind) { emit(kind, std::string(text_.substr(start_, at_ - start_))); }
  void emit(TokenKind kind, std::string words) {
    tokens_.push_back({kind, start_, line_, std::move(words)});
    skip();
  }
  void skip() {
    line_ += static_cast<std::size_t>(std::ranges::count(text_.substr(start_, at_ - start_), '\n'));
    start_ = at_;
  }
  void fail(std::string words) {
    tokens_.push_back({TokenKind::error, start_, line_, std::move(words)});
    failed_ = true;
  }

  /// Reads the text before the next action, and the left delimiter. Returns false at the end of the input.
  bool read_text() {
    const auto found = text_.find(left_, at_);
    if (found == std::string_view::npos) {
      at_ = text_.size();
      if (at_ > start_) emit(TokenKind::text);
      return false;
    }
    const auto inside = found + left_.size();
    const bool trims = inside + 1 < text_.size() && text_[inside] == '-' && is_blank(text_[inside + 1]);
    at_ = found;
    if (trims) {
      while (at_ > start_ && is_blank(text_[at_ - 1])) --at_;
    }
    if (at_ > start_) emit(TokenKind::text);
    at_ = found;
    skip();
    at_ = inside + (trims ? 2 : 0);
    if (rest().starts_with("/*")) {
      skip();
      read_comment();
      return true;
    }
    at_ = inside;
    emit(TokenKind::left_delimiter);
    at_ += trims ? 2 : 0;
    skip();
    in_action_ = true;
    parentheses_ = 0;
    return true;
  }

  void read_comment() {
    const auto end = text_.find("*/", at_ + 2);
    if (end == std::string_view::npos) return fail("unclosed comment");
    at_ = end + 2;
    if (!at_right_delimiter()) return fail("comment ends before closing delimiter");
    leave_action();
  }

  bool trims_right() const { return is_blank(peek()) && peek(1) == '-' && rest().substr(2).starts_with(right_); }
  bool at_right_delimiter() const { return rest().starts_with(right_) || (!ended() && trims_right()); }

  /// Skips the right delimiter and any whitespace that it trims.
  void leave_action() {
    const bool trims = !rest().starts_with(right_);
    at_ += right_.size() + (trims ? 2 : 0);
    in_action_ = false;
    if (trims) {
      while (!ended() && is_blank(peek())) ++at_;
    }
    skip();
  }

  void read_in_action() {
    if (at_right_delimiter()) {
      if (parentheses_ > 0) return fail("unclosed left paren");
      tokens_.push_back({TokenKind::right_delimiter, at_, line_, std::string(right_)});
      return leave_action();
    }
    if (ended()) return fail(unclosed_action);
    if (is_blank(peek())) {
      while (!ended() && is_blank(peek()) && !trims_right()) ++at_;
      return emit(TokenKind::space);
    }
    switch (peek()) {
      case '=':
        return one(TokenKind::assign);
      case '|':
        return one(TokenKind::pipe);
      case '(':
        ++parentheses_;
        return one(TokenKind::left_parenthesis);
      case ')':
        if (--parentheses_ < 0) return fail("unexpected right paren");
        return one(TokenKind::right_parenthesis);
      case ':':
        if (peek(1) != '=') return fail("expected :=");
        at_ += 2;
        return emit(TokenKind::declare);
      case '"':
        return read_quoted('"', TokenKind::string, "unterminated quoted string");
      case '\'':
        return read_quoted('\'', TokenKind::character, "unterminated character constant");
      case '`':
        return read_raw();
      case '$':
        ++at_;
        return read_name(TokenKind::variable);
      case '.':
        if (peek(1) >= '0' && peek(1) <= '9') return read_number();
        ++at_;
        return read_name(TokenKind::field);
      default:
        return read_word();
    }
  }

  void one(TokenKind kind) {
    ++at_;
    emit(kind);
  }

  void read_word() {
    const char c = peek();
    if (c == '+' || c == '-' || (c >= '0' && c <= '9')) return read_number();
    const auto next = decode(rest());
    if (is_word(next.code) && next.valid) return read_identifier();
    if (next.code < 0x80 && is_printable(next.code)) return one(TokenKind::punctuation);
    fail("unrecognized character in action: " + name_of(next.code));
  }

  static bool is_word(std::uint32_t code) { return code == '_' || is_letter(code) || is_digit(code); }

  void take_word() {
    while (!ended()) {
      const auto next = decode(rest());
      if (!is_word(next.code)) break;
      at_ += next.size;
    }
  }

  /// Whether the next character may follow a name. This rejects input such as `$x+2`.
  bool at_terminator() const {
    constexpr std::string_view after = " \t\r\n.,|:)(";
    return ended() || after.find(peek()) != std::string_view::npos || rest().starts_with(right_);
  }
  void fail_at_character() { fail("bad character " + (ended() ? "U+FFFFFFFFFFFFFFFF" : name_of(decode(rest()).code))); }

  void read_name(TokenKind kind) {
    if (at_terminator()) return emit(kind == TokenKind::field ? TokenKind::dot : kind);
    take_word();
    if (!at_terminator()) return fail_at_character();
    emit(kind);
  }

  void read_identifier() {
    take_word();
    if (!at_terminator()) return fail_at_character();
    const auto word = text_.substr(start_, at_ - start_);
    if (word == "true" || word == "false") return emit(TokenKind::boolean);
    const auto* found = std::ranges::find(keywords, word, [](const auto& one) { return one.first; });
    emit(found == keywords.end() ? TokenKind::identifier : found->second);
  }

  void read_quoted(char mark, TokenKind kind, const char* unfinished) {
    for (++at_; !ended() && peek() != '\n'; ++at_) {
      if (peek() == mark) return one(kind);
      if (peek() != '\\') continue;
      ++at_;
      if (ended() || peek() == '\n') break;
    }
    fail(unfinished);
  }

  void read_raw() {
    const auto end = text_.find('`', at_ + 1);
    if (end == std::string_view::npos) return fail("unterminated raw quoted string");
    at_ = end + 1;
    emit(TokenKind::string);
  }

  bool accept(std::string_view any) {
    if (ended() || any.find(peek()) == std::string_view::npos) return false;
    ++at_;
    return true;
  }
  void accept_all(std::string_view any) {
    while (accept(any)) {
    }
  }

  /// Consumes characters that look like a number. The parser checks later whether the number is valid.
  bool take_number() {
    accept("+-");
    std::string_view digits = "0123456789_";
    if (accept("0")) {
      if (accept("xX")) {
        digits = "0123456789abcdefABCDEF_";
      } else if (accept("oO")) {
        digits = "01234567_";
      } else if (accept("bB")) {
        digits = "01_";
      }
    }
    accept_all(digits);
    if (accept(".")) accept_all(digits);
    if ((digits.size() == 11 && accept("eE")) || (digits.size() == 23 && accept("pP"))) {
      accept("+-");
      accept_all("0123456789_");
    }
    accept("i");
    if (ended()) return true;
    const auto next = decode(rest());
    if (!is_word(next.code)) return true;
    at_ += next.size;
    return false;
  }

  void read_number() {
    bool whole = take_number();
    if (whole && (peek() == '+' || peek() == '-')) whole = take_number() && text_[at_ - 1] == 'i';
    if (!whole) return fail("bad number syntax: " + quote(text_.substr(start_, at_ - start_)));
    emit(TokenKind::number);
  }

  std::string_view text_, left_, right_;
  std::size_t start_ = 0, at_ = 0, line_ = 1;
  int parentheses_ = 0;
  bool in_action_ = false, failed_ = false;
  std::vector<Token> tokens_;
};

}  // namespace

std::string describe(const Token& token) {
  if (token.kind == TokenKind::end_of_file) return "EOF";
  if (token.kind == TokenKind::error) return token.text;
  if (token.kind >= TokenKind::dot) return "<" + token.text + ">";
  constexpr std::size_t longest = 10;
  if (token.text.size() > longest) return quote(first_code_points(token.text, longest)) + "...";
  return quote(token.text);
}

std::vector<Token> read_tokens(std::string_view text, std::string_view left, std::string_view right) {
  return Lexer(text, left, right).read();
}

}  // namespace core::templates
