// The parser for filter expressions.
#include <algorithm>
#include <optional>
#include <utility>

#include <fmt/format.h>
#include <re2/re2.h>

#include "core/api/search/filter_expression.hpp"
#include "core/api/search/row_filter.hpp"
#include "core/base/utf8.hpp"

namespace core::api {
namespace {

using Expression = Filter::Expression;
using FilterKind = Filter::Expression::Kind;
using Operator = FilterOperator;

constexpr int deepest = 64;

bool is_space(char c) { return c == ' ' || c == '\t' || c == '\r' || c == '\n'; }
bool is_digit(char c) { return c >= '0' && c <= '9'; }
bool is_letter(char c) { return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z'); }
bool is_in_a_name(char c) { return is_letter(c) || is_digit(c) || c == '_' || c == '/'; }

// Negates an expression using De Morgan's laws, so that only comparisons carry the `negated` flag.
Expression negation(Expression one) {
  switch (one.kind) {
    case FilterKind::match:
      one.negated = !one.negated;
      return one;
    case FilterKind::all_of:
      one.kind = FilterKind::any_of;
      break;
    case FilterKind::any_of:
      one.kind = FilterKind::all_of;
      break;
    case FilterKind::some:
      one.kind = FilterKind::every;
      break;
    case FilterKind::every:
      one.kind = FilterKind::some;
      break;
  }
  for (Expression& part : one.parts) part = negation(std::move(part));
  return one;
}

class FilterParser {
 public:
  FilterParser(std::string_view text, base::Budget& budget) : text_(text), budget_(budget) {}

  std::expected<Expression, std::string> parse() {
    auto out = alternatives(0);
    spaces();
    if (out && at_ == text_.size()) return std::move(*out);
    if (out) note("expected `and`, `or` or the end of the filter");
    return std::unexpected(fmt::format("at character {}: {}", farthest_ + 1, wanted_));
  }

 private:
  std::optional<Expression> alternatives(int depth) { return joined("or", FilterKind::any_of, depth); }

  std::optional<Expression> joined(std::string_view word, FilterKind kind, int depth) {
    const auto part = [&] {
      return kind == FilterKind::any_of ? joined("and", FilterKind::all_of, depth) : unary(depth);
    };
    auto first = part();
    if (!first) return std::nullopt;
    Expression out{.kind = kind};
    out.parts.push_back(std::move(*first));
    while (spaced_word(word)) {
      auto next = part();
      if (!next) return std::nullopt;
      out.parts.push_back(std::move(*next));
    }
    return out.parts.size() == 1 ? std::move(out.parts.front()) : std::move(out);
  }

  std::optional<Expression> unary(int depth) {
    spaces();
    if (depth > deepest) return fail("the filter is nested too deeply");
    const std::size_t start = at_;
    if (word("not") && spaces()) {
      if (auto one = unary(depth + 1)) return negation(std::move(*one));
      return std::nullopt;
    }
    at_ = start;
    if (take('(')) {
      auto inside = alternatives(depth + 1);
      spaces();
      if (inside && !take(')')) return fail("expected a closing parenthesis");
      return inside;
    }
    if (auto one = over_elements(depth)) return one;
    at_ = start;
    return match();
  }

  // Parses an `any` or `all` expression, such as `any TaskStates as name, state { state.Failed == true }`.
  std::optional<Expression> over_elements(int depth) {
    Expression out;
    if (word("any"))
      out.kind = FilterKind::some;
    else if (word("all"))
      out.kind = FilterKind::every;
    else
      return std::nullopt;
    if (!spaces()) return std::nullopt;
    auto path = selector();
    if (!path || !spaced_word("as")) return std::nullopt;
    out.selector = std::move(*path);
    const auto first = bound_name();
    if (!first) return fail("expected a variable name");
    out.key_name = *first;
    spaces();
    if (take(',')) {
      spaces();
      const auto second = bound_name();
      if (!second) return fail("expected a second variable name");
      out.value_name = *second;
    }
    spaces();
    if (!take('{')) return fail("expected {");
    auto inside = alternatives(depth + 1);
    spaces();
    if (inside && !take('}')) return fail("expected }");
    if (!inside) return std::nullopt;
    out.parts.push_back(std::move(*inside));
    return out;
  }

  std::optional<Expression> match() {
    const std::size_t start = at_;
    if (auto path = selector()) {
      Expression out{.kind = FilterKind::match, .selector = std::move(*path)};
      if (unary_operator(out)) return out;
      if (binary_operator(out)) {
        auto wanted = value();
        if (!wanted) return fail("expected a value");
        out.value = std::move(*wanted);
        return with_pattern(std::move(out));
      }
    }
    at_ = start;
    auto wanted = value();
    if (!wanted) return fail("expected a field, such as Name");
    const bool negated = spaced_words({"not", "in"});
    if (!negated && !spaced_word("in"))
      return fail(
          "expected an operator: ==, !=, [not] in, [not] contains, [not] matches, is [not] empty or is [not] nil");
    auto path = selector();
    if (!path) return fail("expected a field, such as Name");
    return Expression{.kind = FilterKind::match,
                      .selector = std::move(*path),
                      .op = Operator::in,
                      .negated = negated,
                      .value = *wanted};
  }

  std::optional<Expression> with_pattern(Expression out) {
    if (out.op != Operator::matches) return out;
    re2::RE2::Options options;
    options.set_log_errors(false);
    // RE2's memory limit per pattern, which also bounds the compile time.
    constexpr std::int64_t pattern_bytes = 2 << 20;
    options.set_max_mem(pattern_bytes);
    if (!budget_.spend(100 * out.value.size(), pattern_bytes)) return fail("the filter is too expensive");
    auto pattern = std::make_shared<const re2::RE2>(re2::StringPiece(out.value.data(), out.value.size()), options);
    if (!pattern->ok()) return fail("failed to compile regular expression: " + pattern->error());
    budget_.spend(100 * static_cast<std::uint64_t>(pattern->ProgramSize()));
    out.pattern = std::move(pattern);
    return out;
  }

  bool unary_operator(Expression& out) {
    for (const auto& [name, op] : {std::pair{"empty", Operator::is_empty}, {"nil", Operator::is_nil}}) {
      out.op = op;
      out.negated = spaced_words({"is", "not", name}, true);
      if (out.negated || spaced_words({"is", name}, true)) return true;
    }
    return false;
  }

  bool binary_operator(Expression& out) {
    const std::size_t start = at_;
    spaces();
    for (const std::string_view sign : {"==", "!="})
      if (text_.substr(at_).starts_with(sign)) {
        at_ += sign.size();
        spaces();
        out.op = Operator::equal;
        out.negated = sign == "!=";
        return true;
      }
    at_ = start;
    for (const auto& [name, op] : {std::pair{"contains", Operator::in}, {"matches", Operator::matches}}) {
      out.op = op;
      out.negated = spaced_words({"not", name});
      if (out.negated || spaced_word(name)) return true;
    }
    return false;
  }

  // Parses a selector, such as Name, Meta.owner, Meta["the owner"], TaskGroups.0.Name or "/Meta/owner".
  std::optional<std::vector<std::string>> selector() {
    if (at_ < text_.size() && text_[at_] == '"') return pointer();
    auto first = identifier();
    if (!first) return std::nullopt;
    std::vector<std::string> out{std::move(*first)};
    while (at_ < text_.size()) {
      const std::size_t start = at_;
      if (take('.')) {
        auto next = identifier();
        if (!next) next = digits();
        if (next) {
          out.push_back(std::move(*next));
          continue;
        }
      } else if (take('[')) {
        spaces();
        auto key = quoted_text();
        spaces();
        if (key && take(']')) {
          out.push_back(std::move(*key));
          continue;
        }
      }
      at_ = start;
      break;
    }
    return out;
  }

  std::optional<std::vector<std::string>> pointer() {
    const std::size_t start = at_;
    const auto text = quoted_text();
    if (!text || !text->starts_with('/')) {
      at_ = start;
      return std::nullopt;
    }
    std::vector<std::string> out;
    for (const char c : *text)
      if (c == '/')
        out.emplace_back();
      else
        out.back() += c;
    return out;
  }

  std::optional<std::string> identifier() {
    if (at_ == text_.size() || !is_letter(text_[at_])) return std::nullopt;
    const std::size_t start = at_;
    while (at_ < text_.size() && is_in_a_name(text_[at_])) ++at_;
    return std::string(text_.substr(start, at_ - start));
  }
  std::optional<std::string> bound_name() {
    if (take('_')) return "_";
    return identifier();
  }
  std::optional<std::string> digits() {
    const std::size_t start = at_;
    while (at_ < text_.size() && is_digit(text_[at_])) ++at_;
    if (at_ == start) return std::nullopt;
    return std::string(text_.substr(start, at_ - start));
  }

  std::optional<std::string> value() {
    const std::size_t start = at_;
    if (auto text = quoted_text()) return text;
    if (identifier()) {  // an unquoted word is a string, and may use selector syntax
      at_ = start;
      selector();
      return std::string(text_.substr(start, at_ - start));
    }
    take('-');
    if (digits()) {
      if (take('.')) digits();
      if (at_ == text_.size() || is_space(text_[at_]) || text_[at_] == ')' || text_[at_] == '}')
        return std::string(text_.substr(start, at_ - start));
    }
    at_ = start;
    return std::nullopt;
  }

  std::optional<std::string> quoted_text() {
    const std::size_t start = at_;
    const char quote = at_ < text_.size() ? text_[at_] : '\0';
    if (quote != '"' && quote != '`') return std::nullopt;
    const auto end = text_.find(quote, at_ + 1);
    if (end == std::string_view::npos) {
      note("unterminated string");
      return std::nullopt;
    }
    const std::string_view inside = text_.substr(start + 1, end - start - 1);
    std::string out;
    for (std::size_t i = 0; i < inside.size(); ++i) {
      if (quote == '`' || inside[i] != '\\') {
        out += inside[i];
        continue;
      }
      constexpr std::string_view letters = "\\nrt", meant = "\\\n\r\t";
      const auto which = i + 1 < inside.size() ? letters.find(inside[i + 1]) : std::string_view::npos;
      if (which == std::string_view::npos) {
        note("invalid escape sequence: use \\\\, \\n, \\r or \\t, or a raw string in backquotes");
        return std::nullopt;
      }
      out += meant[which];
      ++i;
    }
    at_ = end + 1;
    return out;
  }

  bool spaces() {
    const std::size_t start = at_;
    while (at_ < text_.size() && is_space(text_[at_])) ++at_;
    return at_ > start;
  }
  bool take(char c) {
    if (at_ == text_.size() || text_[at_] != c) return false;
    ++at_;
    return true;
  }
  bool word(std::string_view wanted) {
    const std::string_view rest = text_.substr(at_);
    if (!rest.starts_with(wanted)) return false;
    if (rest.size() > wanted.size() && is_in_a_name(rest[wanted.size()])) return false;
    at_ += wanted.size();
    return true;
  }
  /// Consumes words that are each preceded by whitespace. Whitespace must also follow the last, unless `may_end` is
  /// set.
  bool spaced_words(std::initializer_list<std::string_view> words, bool may_end = false) {
    const std::size_t start = at_;
    const auto next = [this](std::string_view one) { return spaces() && word(one); };
    if (std::ranges::all_of(words, next) && (may_end || spaces())) return true;
    at_ = start;
    return false;
  }
  bool spaced_word(std::string_view one) { return spaced_words({one}); }

  // Records a syntax error. Only the error that is furthest into the text is kept.
  void note(std::string what) {
    if (!wanted_.empty() && at_ <= farthest_) return;
    farthest_ = at_;
    wanted_ = std::move(what);
  }
  std::nullopt_t fail(std::string what) {
    note(std::move(what));
    return std::nullopt;
  }

  std::string_view text_;
  base::Budget& budget_;
  std::size_t at_ = 0;
  std::size_t farthest_ = 0;
  std::string wanted_;
};

std::expected<Expression, std::string> parse_filter(std::string_view text, base::Budget& budget) {
  if (!budget.spend(20 * text.size(), 64 * text.size())) return std::unexpected("the filter is too expensive");
  if (!base::is_utf8(text)) return std::unexpected("the filter is not valid UTF-8");
  return FilterParser(text, budget).parse();
}

}  // namespace

std::expected<Filter, std::string> Filter::parse(std::string_view text, base::Budget& budget) {
  auto parsed = parse_filter(text, budget);
  if (!parsed) return std::unexpected(parsed.error());
  return Filter(std::make_shared<const Expression>(std::move(*parsed)));
}

std::expected<RowFilter, std::string> RowFilter::parse(std::string_view text, base::Budget& budget) {
  auto parsed = parse_filter(text, budget);
  if (!parsed) return std::unexpected(parsed.error());
  return RowFilter(std::move(*parsed));
}

}  // namespace core::api
