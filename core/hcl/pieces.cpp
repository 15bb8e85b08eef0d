#include "core/hcl/pieces.hpp"

#include <algorithm>

namespace core::hcl {
namespace {

using Role = Piece::Role;

class PieceReader {
 public:
  explicit PieceReader(const Source& source) : source_(source), text_(source.text()) {}

  std::vector<Piece> read() {
    while (at_.byte < text_.size()) {
      switch (inside_.back().what) {
        case Inside::What::code:
          read_code();
          break;
        case Inside::What::quotes:
          read_quoted();
          break;
        case Inside::What::heredoc:
          read_heredoc();
          break;
      }
    }
    return std::move(pieces_);
  }

 private:
  struct Inside {
    enum class What { code, quotes, heredoc } what = What::code;
    std::size_t braces = 0;   // number of open braces in code
    std::string_view name{};  // the heredoc's closing marker
  };

  std::string_view rest() const { return text_.substr(at_.byte); }
  void take(std::size_t bytes, Role role, TokenKind kind = TokenKind::invalid) {
    pieces_.push_back({.role = role, .kind = kind, .text = rest().substr(0, bytes)});
    at_ = advance_by(text_, at_, bytes);
  }
  std::size_t bytes_of_line() const {
    const auto end = rest().find('\n');
    return end == std::string_view::npos ? rest().size() : end + 1;
  }

  void read_code() {
    const auto blanks = rest().find_first_not_of(" \t");
    if (blanks != 0) {
      at_ = advance_by(text_, at_, std::min(blanks, rest().size()));
      return;
    }
    if (rest().starts_with('#') || rest().starts_with("//")) return take(bytes_of_line(), Role::comment);
    if (rest().starts_with("/*")) {
      const auto end = rest().find("*/", 2);
      return take(end == std::string_view::npos ? rest().size() : end + 2, Role::comment);
    }
    const bool in_template = inside_.size() > 1 && inside_.back().braces == 0;
    if (in_template && (rest().starts_with('}') || rest().starts_with("~}"))) {
      inside_.pop_back();
      return take(rest().starts_with('~') ? 2 : 1, Role::template_end);
    }
    const Token token = read_token(source_, at_);
    if (token.kind == TokenKind::left_brace) ++inside_.back().braces;
    if (token.kind == TokenKind::right_brace && inside_.back().braces > 0) --inside_.back().braces;
    if (token.kind == TokenKind::quote) inside_.push_back({.what = Inside::What::quotes});
    if (token.kind == TokenKind::heredoc) {
      std::string_view name = token.text().substr(2);
      if (name.starts_with('-')) name.remove_prefix(1);
      inside_.push_back({.what = Inside::What::heredoc, .name = name});
      return take(bytes_of_line(), Role::token, token.kind);
    }
    // A carriage return is part of the newline that follows it.
    take(std::max<std::size_t>(token.range.end.byte - at_.byte, 1), Role::token, token.kind);
  }

  static bool begins_template(std::string_view text) { return text.starts_with("${") || text.starts_with("%{"); }
  /// Returns true if the text starts with "$${" or "%%{", the escapes for a literal "${" and "%{".
  static bool is_escaped(std::string_view text) { return text.starts_with("$${") || text.starts_with("%%{"); }

  void read_template() {
    take(rest().substr(2).starts_with('~') ? 3 : 2, Role::template_begin);
    inside_.push_back({});
  }

  void read_quoted() {
    if (begins_template(rest())) return read_template();
    if (rest().starts_with('"')) {
      inside_.pop_back();
      return take(1, Role::quote_end);
    }
    std::size_t length = 0;
    while (length < rest().size()) {
      const std::string_view next = rest().substr(length);
      if (next[0] == '"' || begins_template(next)) break;
      length += is_escaped(next) ? 3 : next[0] == '\\' ? 2 : 1;
    }
    take(std::min(length, rest().size()), Role::literal);
  }

  void read_heredoc() {
    if (begins_template(rest())) return read_template();
    const bool begins_line = at_.byte == 0 || text_[at_.byte - 1] == '\n';
    std::string_view line = rest().substr(0, bytes_of_line());
    if (begins_line) {
      while (line.ends_with('\n') || line.ends_with('\r')) line.remove_suffix(1);
      const auto from = std::min(line.find_first_not_of(" \t"), line.size());
      const auto to = line.find_last_not_of(" \t");
      if (line.substr(from, to + 1 - from) == inside_.back().name) {
        inside_.pop_back();
        return take(line.size(), Role::heredoc_end);
      }
    }
    std::size_t length = 0;
    while (length < bytes_of_line()) {
      const std::string_view next = rest().substr(length);
      if (begins_template(next)) break;
      length += is_escaped(next) ? 3 : 1;
    }
    take(length, Role::literal);
  }

  const Source& source_;
  std::string_view text_;
  Pos at_;
  std::vector<Inside> inside_{{}};
  std::vector<Piece> pieces_;
};

}  // namespace

int Piece::depth() const {
  if (role == Role::template_begin || is(TokenKind::left_brace) || is(TokenKind::left_bracket) ||
      is(TokenKind::left_paren))
    return 1;
  if (role == Role::template_end || is(TokenKind::right_brace) || is(TokenKind::right_bracket) ||
      is(TokenKind::right_paren))
    return -1;
  return 0;
}

bool Piece::ends_line() const { return is(TokenKind::newline) || (role == Role::comment && text.ends_with('\n')); }

std::vector<Piece> read_pieces(const Source& source) { return PieceReader(source).read(); }

}  // namespace core::hcl
