// Splits a whole source file, including comments and template contents, into pieces for the formatter. The parser does
// not use this code; it reads one token at a time.
#pragma once

#include <cstddef>
#include <string_view>
#include <vector>

#include "core/hcl/lexer.hpp"

namespace core::hcl {

struct Piece {
  enum class Role {
    token,           // a token outside strings; see `kind`
    comment,         // a line comment includes its newline
    literal,         // raw text of a string or heredoc
    quote_end,       // the closing quote of a string
    heredoc_end,     // the closing marker, with its indentation
    template_begin,  // one of ${, ${~, %{ and %{~
    template_end     // either } or ~}
  };

  Role role = Role::token;
  TokenKind kind = TokenKind::invalid;  // set only for tokens
  std::string_view text;
  std::size_t spaces = 0;  // number of spaces to write before the piece

  bool is(TokenKind wanted) const { return role == Role::token && kind == wanted; }
  /// Returns 1 for an opening bracket or the start of a template sequence, -1 for their closing counterparts, and 0
  /// otherwise.
  int depth() const;
  bool ends_line() const;
};

/// Returns all pieces in order, without the whitespace between them. The pieces point into the source.
std::vector<Piece> read_pieces(const Source& source);

}  // namespace core::hcl
