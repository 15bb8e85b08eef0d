// The template lexer. Inside an action, spaces are tokens too: `.A .B` is two arguments, `.A.B` is one.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

namespace core::templates {

/// The one error that says by itself that it is in an action.
inline constexpr const char* unclosed_action = "unclosed action";

enum class TokenKind {
  error,  // `text` is the message; only end_of_file follows
  end_of_file,
  text,  // literal text outside actions, after trim markers are applied
  left_delimiter,
  right_delimiter,
  space,
  punctuation,  // a printable ASCII character that does not start any other token, such as a comma
  assign,       // =
  declare,      // :=
  pipe,
  left_parenthesis,
  right_parenthesis,
  boolean,
  number,
  character,  // 'x'
  string,     // in double quotes or backquotes
  identifier,
  field,     // .Name
  variable,  // $ or $name
  // The remaining token kinds are keywords.
  dot,
  nil,
  block,
  break_,
  continue_,
  define,
  else_,
  end,
  if_,
  range,
  template_,
  with,
};

struct Token {
  TokenKind kind = TokenKind::end_of_file;
  std::size_t place = 0;  // byte offset in the template
  std::size_t line = 1;
  std::string text;
};

/// Formats a token for error messages.
std::string describe(const Token& token);

/// Returns all tokens up to the end of the text or the first error. If `left` or `right` is empty, it defaults to `{{`
/// or `}}`.
std::vector<Token> read_tokens(std::string_view text, std::string_view left, std::string_view right);

}  // namespace core::templates
