#include "core/hcl/format.hpp"

#include <algorithm>
#include <initializer_list>
#include <span>
#include <vector>

#include "core/hcl/pieces.hpp"

namespace core::hcl {
namespace {

using Role = Piece::Role;
using Pieces = std::span<Piece>;

/// A line split into columns for alignment. `assignment` and `comment` may be empty.
struct Cells {
  Pieces lead;
  Pieces assignment;  // starts at `=`; empty unless the value ends on this line
  Pieces comment;     // trailing comment
};

bool is_one_of(const Piece* piece, std::initializer_list<TokenKind> kinds) {
  return piece != nullptr && std::ranges::any_of(kinds, [&](TokenKind kind) { return piece->is(kind); });
}

int net_depth(Pieces pieces) {
  int out = 0;
  for (const Piece& piece : pieces) {
    out += piece.depth();
    if (piece.is(TokenKind::heredoc)) break;
  }
  return out;
}

Cells cells_of(Pieces line) {
  Cells out{.lead = line, .assignment = {}, .comment = {}};
  if (line.size() > 1 && line.back().role == Role::comment) {
    out.comment = line.last(1);
    out.lead = line.first(line.size() - 1);
  }
  const auto equals = std::ranges::find_if(out.lead, [](const Piece& piece) { return piece.is(TokenKind::assign); });
  const auto before = static_cast<std::size_t>(equals - out.lead.begin());
  if (before == 0 || before == out.lead.size()) return out;
  int depth = 0;
  for (const Piece& piece : out.lead.subspan(before)) depth += piece.depth();
  if (depth != 0) return out;
  out.assignment = out.lead.subspan(before);
  out.lead = out.lead.first(before);
  return out;
}

std::vector<Cells> lines_of(Pieces pieces) {
  std::vector<Cells> out;
  while (!pieces.empty()) {
    const auto end = std::ranges::find_if(pieces, &Piece::ends_line);
    const auto count = std::min<std::size_t>(static_cast<std::size_t>(end - pieces.begin()) + 1, pieces.size());
    out.push_back(cells_of(pieces.first(count)));
    pieces = pieces.subspan(count);
  }
  return out;
}

void indent_lines(std::span<Cells> lines) {
  // Holds one entry per indentation level: the number of unclosed brackets on the line that started that level.
  std::vector<int> opened;
  for (const Cells& line : lines) {
    if (line.lead[0].is(TokenKind::newline)) continue;
    int depth = net_depth(line.lead);
    while (depth < 0 && !opened.empty()) {
      const int closed = std::min(-depth, opened.back());
      depth += closed;
      opened.back() -= closed;
      if (opened.back() == 0) opened.pop_back();
    }
    line.lead[0].spaces = 2 * opened.size();
    if (depth > 0) opened.push_back(depth);
  }
}

/// Returns true if a minus that follows `before` is a unary sign rather than a subtraction.
bool is_sign(const Piece* before) {
  using enum TokenKind;
  return before == nullptr ||
         is_one_of(before, {left_paren, left_brace,    left_bracket, assign,     colon,       comma,      question,
                            plus,       star,          slash,        percent,    minus,       equal,      not_equal,
                            greater,    greater_equal, less,         less_equal, logical_and, logical_or, bang});
}

bool is_of_string(const Piece& left, const Piece& right) {
  if (left.role == Role::template_end && right.role == Role::template_begin) return true;  // "${a}${b}"
  return left.role == Role::literal || left.is(TokenKind::quote) || left.is(TokenKind::heredoc) ||
         right.role == Role::literal || right.role == Role::quote_end || right.role == Role::heredoc_end;
}

/// Returns true if a space belongs between `left` and `right`. `before` is the piece that precedes `left`, and may be
/// null. The first matching rule applies.
bool needs_space(const Piece* before, const Piece& left, const Piece& right) {
  using enum TokenKind;
  if (right.is(newline)) return false;
  if (left.is(identifier) && right.is(left_paren)) return false;  // function call, as in f(x)
  if (left.is(dot) || right.is(dot) || right.is(comma) || right.is(ellipsis)) return false;
  if (left.is(comma)) return true;
  if (is_of_string(left, right)) return false;
  if (left.is(identifier) && left.text == "in" && is_one_of(before, {identifier})) return true;  // [for x in [1]: x]
  // No space before an index, as in list[0].
  if (right.is(left_bracket) && (left.is(identifier) || left.is(number) || left.depth() < 0)) return false;
  if (left.is(bang)) return false;
  if (left.is(minus)) return !is_sign(before);
  if (left.is(left_brace) || right.is(right_brace)) return !(left.is(left_brace) && right.is(right_brace));
  if (left.role == Role::template_begin && right.is(left_brace)) return true;
  if (left.is(right_brace) && right.role == Role::template_end) return true;
  return left.depth() <= 0 && right.depth() >= 0;
}

void space(Pieces cell) {
  for (std::size_t i = 1; i < cell.size(); ++i)
    cell[i].spaces = needs_space(i > 1 ? &cell[i - 2] : nullptr, cell[i - 1], cell[i]) ? 1 : 0;
}

std::size_t width(Pieces cell) {
  std::size_t out = 0;
  for (const Piece& piece : cell) {
    out += piece.spaces;
    for (std::string_view rest = piece.text; !rest.empty(); ++out)
      rest.remove_prefix(std::min(code_point_bytes(static_cast<unsigned char>(rest[0])), rest.size()));
  }
  return out;
}

/// Aligns one column across consecutive lines that have it. `cell` returns a line's pieces in that column, and `before`
/// returns the width of the text to their left.
template <class Cell, class Before>
void align(std::span<Cells> lines, const Cell& cell, const Before& before) {
  for (std::size_t from = 0; from < lines.size(); ++from) {
    std::size_t to = from;
    std::size_t widest = 0;
    for (; to < lines.size() && !cell(lines[to]).empty(); ++to) widest = std::max(widest, before(lines[to]));
    for (const Cells& line : lines.subspan(from, to - from)) cell(line)[0].spaces = widest - before(line) + 1;
    from = to;
  }
}

}  // namespace

std::string formatted(const Source& source) {
  std::vector<Piece> pieces = read_pieces(source);
  std::vector<Cells> lines = lines_of(pieces);
  indent_lines(lines);
  for (const Cells& line : lines) {
    space(line.lead);
    space(line.assignment);
    if (!line.assignment.empty()) line.assignment[0].spaces = 1;
  }
  const auto lead_width = [](const Cells& line) { return width(line.lead); };
  align(lines, [](const Cells& line) { return line.assignment; }, lead_width);
  align(
      lines, [](const Cells& line) { return line.comment; },
      [](const Cells& line) { return width(line.lead) + width(line.assignment); });
  std::string out;
  for (const Piece& piece : pieces) {
    out.append(piece.spaces, ' ');
    out += piece.text;
  }
  return out;
}

}  // namespace core::hcl
